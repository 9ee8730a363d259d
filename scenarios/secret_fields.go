package scenarios

import (
	"encoding/json"
	"net/url"
	"regexp"
	"strings"
)

// secretsInURL are its password, and the values of parameters whose names say so. It takes a path too, with templates.
func secretsInURL(text string, data *Data) []string {
	_, query, _ := strings.Cut(text, "?")
	found := secretsInForm(query, false, data)
	if u, err := url.Parse(text); err == nil {
		password, _ := u.User.Password()
		found = append(found, password)
	}
	return found
}

// secretsInForm are the values of fields whose names say so, or of all.
func secretsInForm(text string, all bool, data *Data) (found []string) {
	for pair := range strings.SplitSeq(text, "&") {
		name, value, _ := strings.Cut(pair, "=")
		if name, _ = url.QueryUnescape(name); all || holdsSecret(name, value) {
			found = append(found, secretParts(value, data)...)
		}
	}
	return found
}

// jsonField is a name with text. Templates keep a body from being read as JSON.
var jsonField = regexp.MustCompile(`"([^"\\]+)"\s*:\s*"((?:[^"\\]|\\.)*)"`)

// secretsInBody are the fields of JSON or of a form that a service may echo one by one.
func secretsInBody(h *Hit) (found []string) {
	body := strings.TrimSpace(h.Body.Reveal())
	field := jsonField
	if h.isMultipart() {
		field = multipartField
	} else if !strings.HasPrefix(body, "{") && !strings.HasPrefix(body, "[") {
		return secretsInForm(body, h.BodyMarked, h.Data)
	}
	for _, m := range field.FindAllStringSubmatch(body, -1) {
		if h.BodyMarked || holdsSecret(m[1], m[2]) {
			found = append(found, secretParts(m[2], h.Data)...)
		}
	}
	return found
}

// secretsInCommand are the values of flags whose names say so, and what URLs hold.
func secretsInCommand(words []string) (found []string) {
	for i, word := range words {
		name, value, joined := strings.Cut(word, "=")
		if !joined && i+1 < len(words) && !strings.HasPrefix(words[i+1], "-") {
			value = words[i+1]
		}
		if (joined || strings.HasPrefix(name, "-")) && holdsSecret(name, value) && !strings.Contains(value, "${") {
			found = append(found, value)
		}
		found = append(append(found, secretsInURL(word, nil)...), secretsInURL(value, nil)...)
	}
	return found
}

// secretsInVariables includes the password in an address such as DATABASE_URL.
func secretsInVariables(all []Variable) (found []string) {
	for _, v := range all {
		if found = append(found, secretsInURL(v.Value.Reveal(), nil)...); v.Marked {
			found = append(found, v.Value.Reveal())
		}
	}
	return found
}

func secretsInPatch(patch Secret) (found []string) {
	type container struct {
		Env           []struct{ Name, Value string }
		Command, Args []string
	}
	var pod struct {
		Spec struct{ InitContainers, Containers []container }
	}
	_ = json.Unmarshal([]byte(patch.Reveal()), &pod) // a wrong patch is refused before it is used
	for _, c := range append(pod.Spec.InitContainers, pod.Spec.Containers...) {
		found = append(found, secretsInCommand(append(c.Command, c.Args...))...)
		for _, v := range c.Env {
			found = append(found, secretsInVariables([]Variable{NewHeader(v.Name, v.Value)})...)
		}
	}
	return found
}
