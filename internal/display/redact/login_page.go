package redact

import "regexp"

const loginWords = `(log[-_]?[io]n|sign[-_]?in|o?auth(2|orize)?|\bsso)\b`

var (
	loginPage = regexp.MustCompile(`(?i)` + loginWords)
	// plainLoginPage finds a path that has nothing but the name of a log-in page.
	plainLoginPage = regexp.MustCompile(`(?i)^(/` + loginWords + `/?)($|[?;#])`)
)

// LoginPage returns what may be saved of the address of a redirect: "/login" of "/login?next=/anna", and
// "(log-in page)" of "/anna/sign_in". It returns "" if the address is no log-in page, because it may name a user.
func LoginPage(address string) string {
	if m := plainLoginPage.FindStringSubmatch(address); m != nil {
		return m[1]
	}
	if loginPage.MatchString(address) {
		return "(log-in page)"
	}
	return ""
}
