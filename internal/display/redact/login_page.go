package redact

import "regexp"

var toLoginPage = regexp.MustCompile(`(?i)^3\d\d to \S*(log[-_]?[io]n|sign[-_]?in|o?auth(2|orize)?|\bsso)\b`)

// LoginPageIn stands for the address in a reply such as "302 to /users/sign_in?next=/anna", and names no user.
// It is empty for any other reply.
func LoginPageIn(reply string) string {
	if toLoginPage.MatchString(reply) {
		return "(log-in page)"
	}
	return ""
}
