package scenarios

import (
	"slices"
	"strings"
	"unicode"
)

// The one list of names that say "secret": for what outputs hide, and for what stays out of generated files.
var (
	// secretAnywhere may stand anywhere in a name, even across its words.
	secretAnywhere = []string{"authorization", "cookie", "token", "secret", "password", "passwd", "credential", "apikey", "privatekey", "accesskey",
		"passphrase", "passcode", "passwort", "kennwort", "sessid", "sessionid", "sessionkey", "sesskey", "authkey", "appkey", "subscriptionkey",
		"licensekey", "signingkey", "encryptionkey", "masterkey", "functionskey", "samlresponse", "codeverifier", "cardnumber",
		"verificationcode", "recoverycode", "securitycode", "securityanswer", "accesscode", "resetcode", "devicecode", "authcode"}
	// secretLastWords must end a name: X-Auth holds a secret, and AUTH_MODE does not.
	secretLastWords = []string{"auth", "authentication", "oauth", "bearer", "jwt", "tkn", "assertion", "session", "sess", "sid", "signature", "sig", "hmac",
		"csrf", "xsrf", "nonce", "pass", "pwd", "pw", "psw", "pswd", "pin", "otp", "totp", "mfa", "cvv", "cvc", "ssn", "creds",
		"oldpass", "newpass", "userpass", "oldpwd", "newpwd", "userpwd"}
	// fillerWords may follow one of secretLastWords, as in X-Auth-Key and pass_confirmation.
	fillerWords = []string{"id", "key", "code", "value", "data", "hash", "header", "string", "new", "old", "confirm", "confirmation", "repeat", "again", "sha", "v"}
)

// SecretName reports whether a header, variable, column, parameter or field of that name holds a password, token or key.
// Letter case, digits and separators do not matter.
func SecretName(name string) bool {
	words := nameWords(name)
	joined := strings.Join(words, "")
	if slices.ContainsFunc(secretAnywhere, func(part string) bool { return strings.Contains(joined, part) }) {
		return true
	}
	for len(words) > 1 && slices.Contains(fillerWords, words[len(words)-1]) {
		words = words[:len(words)-1]
	}
	return len(words) > 0 && slices.Contains(secretLastWords, words[len(words)-1])
}

// nameWords returns the runs of letters in lower case. userPass has two.
func nameWords(name string) []string {
	var spaced strings.Builder
	before := ' '
	for _, r := range name {
		if !unicode.IsLetter(r) || unicode.IsUpper(r) && unicode.IsLower(before) {
			spaced.WriteByte(' ')
		}
		if unicode.IsLetter(r) {
			spaced.WriteRune(unicode.ToLower(r))
		}
		before = r
	}
	return strings.Fields(spaced.String())
}

// holdsSecret spares switches such as SKIP_AUTH=true: to hide their value would take the word "true" out of all output.
func holdsSecret(name, value string) bool {
	return SecretName(name) && !slices.Contains([]string{"true", "false", "none", "null"}, strings.ToLower(value))
}
