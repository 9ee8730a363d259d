package redact

import "testing"

func TestSecretsOfPodsAreHiddenOnlyInForeignText(t *testing.T) {
	f := New([]string{"of-the-file"})
	f.AddForeign([]string{"postgres"}, "")
	f.AddForeign([]string{"db.shop.example"}, "Secret mail")
	f.AddForeign(nil, "")
	const text = "postgres at db.shop.example refuses of-the-file"
	if got := f.Text(text); got != "postgres at db.shop.example refuses (secret)" {
		t.Errorf("Plimsoll's own sentence becomes %q", got)
	}
	if got := f.With(nil).Foreign(text); got != "(secret) at (secret) refuses (secret)" {
		t.Errorf("a service's text becomes %q", got)
	}
	if got := f.Unread(); got != "Secret mail" {
		t.Errorf("unread is %q", got)
	}
}
