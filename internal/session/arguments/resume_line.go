package arguments

import (
	"regexp"
	"strings"

	"github.com/plimsoll/plimsoll/internal/display/redact"
	"github.com/plimsoll/plimsoll/internal/display/shell"
	"github.com/plimsoll/plimsoll/internal/session/subject"
)

// unrepeatable arguments may hold a secret, end the flags, or read a pipe.
var unrepeatable = regexp.MustCompile(
	`^--(token|prometheus-header|set|set-string)(=|$)|://.*[@?]|^--?$|^(-f=?|--file=)-$|/dev/(stdin|fd/\d+)$`)

// ResumeLine returns the command line with --resume, ready to be pasted, or "" if that line may not be printed.
func ResumeLine(args []string) string {
	line := "plimsoll"
	for i := 0; i < len(args); i++ {
		arg := args[i]
		// The source of a header only looks like a secret.
		_, noSource := subject.ParseHeaderSource(strings.TrimPrefix(arg, "--header-from="))
		switch name, _, hasValue := strings.Cut(arg, "="); {
		case unrepeatable.MatchString(arg), redact.New(nil).Text(arg) != arg && noSource != nil:
			return ""
		case name == "--resume":
		case name == "--from", name == "--start": // they say how a search begins
			if !hasValue {
				i++
			}
		default:
			line += " " + shell.Word(arg)
		}
	}
	return line + " --resume"
}
