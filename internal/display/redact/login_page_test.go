package redact

import "testing"

func TestWhatIsSavedOfARedirectNamesNoUser(t *testing.T) {
	for address, want := range map[string]string{
		"/login?next=/users/anna":            "/login",
		"/sign-in/;jsessionid=anna":          "/sign-in/",
		"/anna/sign_in":                      "(log-in page)",
		"https://id.example/oauth2?who=anna": "(log-in page)",
		"/wp-login.php":                      "(log-in page)",
		"/install":                           "",
		"/authors/":                          "",
		"/espresso":                          "",
		"/users/anna":                        "",
	} {
		got := LoginPage(address)
		if got != want {
			t.Errorf("%s becomes %q, want %q", address, got, want)
		}
	}
}
