package autoscaling

import (
	"path"
	"regexp"
	"slices"
	"strings"
)

// sizeOption is a word of a command line that tells a runtime how much to use, or after which the options are those of its program.
var sizeOption = regexp.MustCompile(`^(-jar|-m|--module|--workers|-w|-XX:[+-]\w+|` +
	`(-Xm[sxn]|-Xss|-XX:\w+(Size|Percentage|Count)=|--max[-_]old[-_]space[-_]size([-_]percentage)?=|--workers=)[0-9.]+[kKmMgGtT]?)$`)

// SizeWords are the words of a command line that the rules read. A snapshot is stored, and any other word may be a password.
func SizeWords(command []string) (kept []string) {
	words := strings.Fields(strings.Join(command, " "))
	for i, word := range words {
		if sizeOption.MatchString(word) || i > 0 && slices.Contains([]string{"--workers", "-w"}, words[i-1]) && len(word) < 4 {
			kept = append(kept, word)
			continue
		}
		for _, part := range wordsOf(word) {
			if slices.Contains([]string{"uvicorn", "hypercorn"}, part) || runtimeOf(Container{Image: part}) != "" {
				kept = append(kept, part)
			}
		}
	}
	if len(kept) > 0 && kept[0] == "java" && path.Base(words[0]) != "java" {
		return slices.Insert(kept, 0, "sh") // a start script reads JAVA_OPTS, and java itself does not
	}
	return kept
}

func wordsOf(text string) []string {
	return strings.FieldsFunc(strings.ToLower(text), func(r rune) bool { return strings.ContainsRune(" /:-_.@", r) })
}
