package recorded

import (
	"regexp"
	"slices"
	"strings"
)

// The words in this file are a second defence, and never complete. The first is in route_evidence.go.
var (
	// sureActions begin a word anywhere. "removed" stands for a secret. The other actions are whole words.
	sureActions = regexp.MustCompile(`-((log|sign|opt)-?(out|off)|unsub|end-?session|delete(d?[^d-]|-)|destroy|purge|` +
		`remove(d?[^d-]|-)|flush|revoke|addto|send-?mail|shutdown)`)
	actions = regexp.MustCompile(`-((log|sign|opt|check)-?(out|in|on|up)|(de|re)?activate|` +
		`(un)?(subscribe|follow|like|lock|block|ban|publish|install|link)|` +
		`add|create|update|set|save|submit|write|del|drop|clear|reset|cancel|refund|pay|buy|transfer|` +
		`charge|capture|redeem|confirm|verify|approve|accept|reject|decline|invite|join|leave|vote|toggle|` +
		`enable|disable|(re)?send|mark|ack|pop|incr|track|click|callback|webhook|authorize|otp|` +
		`(re)?run|exec|execute|trigger|cron|sync|import|migrate|refresh|reload|reindex|rebuild|restore|rotate|` +
		`close|void|erase|terminate|suspend|abort|impersonate|truncate|deny|dismiss|renew|withdraw|rollback|reboot|` +
		`(re)?start|stop|pause|resume|retry|quit|kill|panic)-`)
	// actionsOnAnID are words that name a page elsewhere, but an order in a path such as /posts/7/archive.
	actionsOnAnID = regexp.MustCompile(`(?i)^(un|re)?(archive|complete|finish|ship|fulfill?|deliver|process|` +
		`apply|book|reserve|assign|resolve|clone|duplicate|merge|star|favou?rite|flag|pin|mute|hide|trash|expire)$`)
	// actionKey is a parameter whose value says what the service is to do.
	actionKey = regexp.MustCompile(`(?i)^(action|act|do|cmd|command|op|operation|task|mode|_?method|route|controller)$`)
	// manual is the first segment of pages that explain actions.
	manual = regexp.MustCompile(`(?i)^/(docs?|help|guides?)/`)
	// cacheBuster is an empty query, or one that only names a version.
	cacheBuster = regexp.MustCompile(`^((v|ver|version|t|_|hash)=[\w.-]*|[\d.a-f]*)$`)
	attack      = regexp.MustCompile(`(?i)\.\.[/\\]|/\.(env|git|svn|aws|ssh|ht)|/etc/passwd|<script|\$\{|\x00|` +
		`\bunion\b.+\b(all|select)\b|/\*.*\*/|(sleep|benchmark)\s*\(|waitfor\s+delay|['"]\s*(or|and)\b`)
)

// LooksLikeAction is true if a word of a path or its query says that even a GET may change something.
func LooksLikeAction(target string) bool {
	path, query, _ := strings.Cut(target, "?")
	return queryActs(query) || pathActs(path, !cacheBuster.MatchString(query))
}

func pathActs(path string, hasQuery bool) bool {
	segments := strings.Split(path, "/")
	mayAct := hasQuery || isOperation(path)
	if IsStaticFile(path) && !mayAct {
		return false
	}
	isPage := strings.HasSuffix(path, ".html") || manual.MatchString(path)
	onlyShows := isPage && !mayAct && !slices.ContainsFunc(segments, isID)
	for i, segment := range segments {
		if strings.Trim(segment, "0123456789") == "" { // a number has no words, and the patterns are slow
			continue
		}
		if i > 0 && isID(segments[i-1]) && actionsOnAnID.MatchString(segment) {
			return true
		}
		words := wordsOf(segment)
		if isTitle(segments, i) { // any word may be in a title, but an order begins with its verb
			if begins(words, sureActions) || !onlyShows && begins(words, actions) {
				return true
			}
			continue
		}
		if sureActions.MatchString(words) || !onlyShows && actions.MatchString(words) {
			return true
		}
	}
	return false
}

func begins(words string, verbs *regexp.Regexp) bool {
	at := verbs.FindStringIndex(words)
	return at != nil && at[0] == 0
}

func queryActs(query string) bool {
	if query == "" {
		return false
	}
	if sureActions.MatchString(wordsOf(query)) {
		return true
	}
	for key, value := range parametersOf(query) {
		switchedOn := slices.Contains([]string{"", "1", "true", "yes", "on"}, strings.ToLower(value))
		switch {
		case actionKey.MatchString(key) && actions.MatchString(wordsOf(value)), key == "add-to-cart":
			return true
		case key == "_method" && !Reads(strings.ToUpper(value)), key == "query" && strings.HasPrefix(value, "mutation"):
			return true
		case switchedOn && !strings.HasPrefix(key, "start") && actions.MatchString(wordsOf(key)): // start=1 is a page
			return true
		}
	}
	return false
}

// looksLikeAttack is true for the usual tricks of scanners, also if they are escaped twice.
func looksLikeAttack(target string) bool {
	return attack.MatchString(unescapePercent(unescapeForm(target)))
}

var camelHump = regexp.MustCompile(`([a-z])([A-Z])`)

// wordsOf is "-log-out-" for logOut.
func wordsOf(text string) string {
	parted := camelHump.ReplaceAllString(unescapePercent(text), "$1-$2")
	return "-" + noName.ReplaceAllLiteralString(strings.ToLower(parted), "-") + "-"
}
