package render

import (
	"errors"
	"fmt"
	"regexp"
	"slices"
	"strings"

	"github.com/plimsoll/plimsoll/internal/fault"
	"github.com/plimsoll/plimsoll/scenarios"
	"github.com/plimsoll/plimsoll/trial"
)

// UnknownValue stands for a Helm value that Plimsoll can't read, such as a password.
const UnknownValue = "not-known"

// SetFlags are the texts of --set and --set-string, as the user typed them.
type SetFlags struct{ Set, SetString []string }

// Given reports whether the user gave one of the two flags.
func (f SetFlags) Given() bool { return len(f.Set)+len(f.SetString) > 0 }

// Parse returns each KEY=VALUE of the flags, in the order in which Helm takes them. Helm itself interprets the keys and
// the values. No error repeats the text of a flag, which may hold a password.
func (f SetFlags) Parse() ([]trial.HelmValue, error) {
	var all []trial.HelmValue
	for i, text := range slices.Concat(f.Set, f.SetString) {
		for text != "" {
			v := trial.HelmValue{AsString: i >= len(f.Set)}
			end := indexUnescaped(text, "=,")
			if end == 0 || end == len(text) || text[end] != '=' {
				return nil, fmt.Errorf(`%s: a part has no key or no "="; write it as KEY=VALUE, `+
					`and a comma in a value as \,`, SetFlagOf(v))
			}
			v.Key = text[:end]
			v.Value, text = cutValue(text[end+1:])
			v.Secret = looksSecret(v)
			all = append(all, v)
		}
	}
	return all, nil
}

// cutValue returns the value with which text begins, and the text after its comma. A list such as {a,b} is one value.
func cutValue(text string) (value, rest string) {
	end := indexUnescaped(text, ",")
	if strings.HasPrefix(text, "{") {
		end = min(indexUnescaped(text, "}")+1, len(text))
	}
	return text[:end], strings.TrimPrefix(text[end:], ",")
}

// indexUnescaped returns the index of the first of the characters that follows no backslash, or else len(text).
func indexUnescaped(text, characters string) int {
	for i := 0; i < len(text); i++ {
		if text[i] == '\\' {
			i++
		} else if strings.IndexByte(characters, text[i]) >= 0 {
			return i
		}
	}
	return len(text)
}

var (
	escape = regexp.MustCompile(`(?s)\\(.)`)
	// passwordInAddress matches a URL with a password, and a connection string with one.
	passwordInAddress = regexp.MustCompile(`(?i)://[^/@]*:[^@]*@|:[^@]*@tcp\(|(password|pwd|token|secret|key|sig)=`)
)

// PlainValue returns the value of v as the chart sees it, without backslashes.
func PlainValue(v trial.HelmValue) string { return escape.ReplaceAllString(v.Value, "$1") }

// IsSwitch reports whether v only turns something on or off, and so can't be a password.
func IsSwitch(v trial.HelmValue) bool {
	return slices.Contains([]string{"", "true", "false", "null"}, strings.ToLower(v.Value))
}

// looksSecret reports whether the last part of the key or the form of the value suggests a password.
func looksSecret(v trial.HelmValue) bool {
	name, _, _ := strings.Cut(v.Key[strings.LastIndexByte(v.Key, '.')+1:], "[")
	return !IsSwitch(v) && (scenarios.SecretName(name) || passwordInAddress.MatchString(PlainValue(v)))
}

// SetFlagOf returns the name of the flag that gives v.
func SetFlagOf(v trial.HelmValue) string {
	if v.AsString {
		return "--set-string"
	}
	return "--set"
}

// SetsResources reports whether the key of v leads to requests or limits.
func SetsResources(v trial.HelmValue) bool {
	return strings.Contains(strings.ToLower(v.Key), "resources.")
}

// setFlags returns the flags for Helm. With markers, it leaves out the resources, which would hide the markers.
func setFlags(set []trial.HelmValue, hasMarkers bool) (flags []string) {
	for _, v := range set {
		if !hasMarkers || !SetsResources(v) {
			flags = append(flags, SetFlagOf(v)+"="+v.Key+"="+v.Value)
		}
	}
	return flags
}

// withSetAdvice returns Helm's error without secret values. If the user installs the chart, it adds how to give
// a value.
func withSetAdvice(r *Root, err error) error {
	if !r.Guessed() || errors.Is(err, errNoHelm) {
		return err
	}
	text := err.Error()
	advice := "if the chart needs a value, give it with --set KEY=VALUE or --values FILE"
	for _, v := range r.Chart.Set {
		switch {
		case v.Secret && v.Value == UnknownValue:
			advice += fmt.Sprintf("; the report does not have the secret value of %s", v.Key)
		case v.Secret:
			text = strings.NewReplacer(v.Value, "(hidden)", PlainValue(v), "(hidden)").Replace(text)
		}
	}
	return fault.WithDetails(errors.New(text), "; "+advice)
}
