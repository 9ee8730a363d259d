package scenarios

import (
	"regexp"
	"slices"
	"strings"
)

var (
	// namedValue is --name=value or NAME=value.
	namedValue = regexp.MustCompile(`(?s)^(-*[\w.-]+)=(.+)$`)
	// urlPassword has what comes before the password of a URL or of MySQL's user:password@tcp(host), the password, and what follows.
	urlPassword = regexp.MustCompile(`(://[^/:@\s]*:)([^/@\s]+)(@)|(\w:)([^/@\s]+)(@(?:tcp|unix)\()`)
	// aboutSecret ends the name of a setting that says where a secret is or how it is used, such as --token-file.
	aboutSecret = []string{"file", "path", "dir", "url", "name", "ttl", "timeout", "length", "size", "type", "tokens"}
)

// withoutSecrets puts ${NAME} in the place of each password and token of a command, and returns these names.
func withoutSecrets(command []string) (words, names []string) {
	variable := func(name string) string {
		name = strings.ToUpper(strings.Join(nameWords(name), "_"))
		for slices.Contains(names, name) {
			name += "_"
		}
		names = append(names, name)
		return "${" + name + "}"
	}
	secret := func(name, value string) bool {
		parts := nameWords(name)
		return holdsSecret(name, value) && !strings.Contains(value, "${") && !slices.Contains(aboutSecret, parts[len(parts)-1])
	}
	for i, word := range command {
		switch pair, url := namedValue.FindStringSubmatch(word), urlPassword.FindStringSubmatch(word); {
		case pair != nil && secret(pair[1], pair[2]):
			word = pair[1] + "=" + variable(pair[1])
		case i > 0 && isFlag(command[i-1]) && !strings.HasPrefix(word, "-") && secret(command[i-1], word):
			word = variable(command[i-1])
		case url != nil && !strings.Contains(url[0], "${"):
			word = strings.Replace(word, url[0], url[1]+url[4]+variable("url password")+url[3]+url[6], 1)
		}
		words = append(words, word)
	}
	return words, names
}

// isFlag is true for one whose value may be the next word.
func isFlag(word string) bool { return strings.HasPrefix(word, "-") && !strings.Contains(word, "=") }
