package process

import (
	"encoding/json"
	"regexp"
	"strings"
)

// shortestWithOption is the length of the shortest command line that can size the heap of Node.js.
const shortestWithOption = len("node --env-file=e a ")

var (
	// lastCommand matches the end of a script that starts Node.js or Next.js without any help from the shell.
	lastCommand = regexp.MustCompile(`(?:^|&&|;|^npm exec|^\S*(?:tini|dumb-init)(?: -\S*)*)\s*` +
		`(?:(?:exec|cross-env|\w+=(?:[\w./:=-]*|'[^']*'|"[^"]*")) +)*` +
		`(?:(node(?: +[\w./:=@-]+)+)|(?:\S*/)?next start(?: +[\w./:=@${}-]+)*) *$`)
	// launcher matches the command line or the title of a program that only starts the service.
	launcher = regexp.MustCompile(`^(npm|npx|PM2)[ \x00]|` +
		`^[^\x00]*\x00([^\x00]*/)?(npm|npx|yarn|pnpm|corepack|cross-env|pm2-\w+)([.-][\w.-]*js)?\x00`)
	pm2Daemon = regexp.MustCompile(`^PM2 v|^\S+ \S*pm2-(runtime|docker) `)
	// asScript turns a command line into a script, in which that of "sh -c" is a command of its own.
	asScript = strings.NewReplacer("\x00-c\x00", ";", "\x00", " ", `"next"`, "next", `'next'`, "next")
)

// nodeCommand returns the command line of the Node.js process in this folder of /proc, as far as it has options for
// Node.js. process.title overwrites that line and leaves only its length. The line is then known only if it is too
// short for an option, or if pm2, the script of a package manager or the parent's command line shows it.
func nodeCommand(dir string) (words []string, known bool) {
	line := content(dir + "/cmdline")
	words = strings.Split(line, "\x00")
	if hasTitle := strings.HasSuffix(line, "\x00\x00") || len(words) < 3; !hasTitle {
		return words, true
	}
	if line != "" && len(line) < shortestWithOption {
		return []string{"node"}, true
	}
	variables := variablesOf(dir)
	ofParent := asScript.Replace(content(parentOf(dir) + "/cmdline"))
	var pm2 struct { // only in its cluster mode
		Options []string `json:"node_args"`
	}
	err := json.Unmarshal([]byte(variables["pm2_env"]), &pm2)
	if err == nil && pm2.Options != nil && pm2Daemon.MatchString(ofParent) {
		return append([]string{"node"}, pm2.Options...), true
	}
	for _, script := range []string{variables["npm_lifecycle_script"], ofParent} {
		switch m := lastCommand.FindStringSubmatch(script); {
		case m == nil:
		case m[1] == "" && strings.HasPrefix(line, "next-server"):
			return []string{"node"}, true
		case len(strings.Join(strings.Fields(m[1]), " "))+1 == len(line): // a child process inherits the script too
			return strings.Fields(m[1]), true
		}
	}
	return words, false
}
