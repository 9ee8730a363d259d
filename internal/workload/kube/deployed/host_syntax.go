package deployed

import (
	"net"
	"net/netip"
	"regexp"
	"slices"
	"strings"

	"github.com/plimsoll/plimsoll/internal/lists"
)

// This file finds host names in the text of a setting. The text may come from a Secret and the names are printed, so
// credentials are removed first, and a word counts as a host only if its place or its form says so.

const (
	// serverPorts are the usual ports of databases, caches and brokers.
	serverPorts = `1433|1521|2181|2379|3306|4222|5432|5671|5672|6379|6380|6432|` +
		`9042|9092|9093|9200|11211|26257|26379|27017`
	// commonDomains are endings of DNS names that hardly anybody gives to a namespace or a file.
	commonDomains = `com|net|org|edu|gov|io|internal|local|lan|corp`
	// passwordWords and credentialWords end the names of settings that hold no host, except that the latter may hold
	// a URL.
	passwordWords   = `pass(?:word|wd|phrase)?|pwd?`
	credentialWords = passwordWords + `|secret|token|key|auth|credentials?|salt|user(?:name| id)?|uid|login`
)

// These patterns match the names of settings, in the form that nameInWords returns.
var (
	passwordName   = regexp.MustCompile(`(` + passwordWords + `)( \d+)?$`)
	credentialName = regexp.MustCompile(`(` + credentialWords + `)( \d+)?$`)
	hostName       = regexp.MustCompile(`^h$|(host|hostname|addr|address|addresse|server|servername|endpoint|broker|` +
		`seeds|contact point|data source|\bip|\bfqdn)s?( (\d+|list|name|r[ow]|read|write|primary|replica))*$`)
	// serverName matches the names under which even a single word can only be a host.
	serverName = regexp.MustCompile(`host|server|data source`)
	// mayHoldHostName matches names whose values are as often a word, a file or a token.
	mayHoldHostName = regexp.MustCompile(`\b(ur[il]|dsn|connection( string)?|db|database|redis|postgres(ql)?|mysql|` +
		`mongo(db)?|kafka|cache|upstream|service|target|primary|replica|node)s?$`)
	// hostInName matches names that go on after a word such as "host", as DB_HOST_MASTER does. aboutHostName matches
	// those among them that only say something about a host, and the names of files.
	hostInName    = regexp.MustCompile(`((\b|pg|db)(host|hostname|addr|address|endpoint|ip)|. server)s? `)
	aboutHostName = regexp.MustCompile(`\b(cidr|range|mask|version|class|module|app|header|pattern|path|file|label|` +
		`conf|cnf|cfg|config|properties|ini|ya?ml|json|toml|xml|txt|sh|py|[jt]s|rb|php)s?$`)
	// incomingName matches names of settings that say who may call the service, or where the service listens.
	incomingName = regexp.MustCompile(`\b((allow(ed)?|trusted|cors) (host|origin|proxie|domain|ip)s?( \w+)?|` +
		`no proxy|v(irtual )?host|ghost|(listen|bind) (addr(ess)?( \w+)?))$`)
	wordInName = regexp.MustCompile(`[A-Z]?[a-z]+|[A-Z]+|\d+`)
)

// These patterns match parts of values. A "$" stands for a reference whose value is not known.
var (
	unknownReference = regexp.MustCompile(`\$\([\w.-]+\)|\$\{[\w.-]+\}|\$\w+|\{\{[^{}]*\}\}`)
	// ignoredLine matches a comment, and a line whose URL only identifies a schema.
	ignoredLine = regexp.MustCompile(`^(#|//|<!--|; )|^\S*\s*(xmlns|xsi:|"\$schema")|<!DOCTYPE|\.(xsd|dtd)\b|\sxmlns`)
	// credentialPair matches a credential with its name, such as password=x, "token": "x" or --password x.
	credentialPair = regexp.MustCompile(`(?i)[?&][\w.-]*(?:` + credentialWords + `)=[^\s;&"]*|` +
		`(?:^|[\s;,{(<"'])(?:` +
		`[\w.-]*(?:` + credentialWords + `)(?:["']?\s*=>?\s*|["']\s*[:,]\s*|>)` + quotedOr + `[^\s;"]*)|` +
		`[\w.-]*(?:` + credentialWords + `):\s+` + quotedOr + `[^,]*(?:,\S[^,]*)*)|` +
		`-[\w.-]*(?:` + credentialWords + `)\s+` + quotedOr + `\S*))`)
	urlStart = regexp.MustCompile(`(?i)(?:^|[\s,;="'(\[|>])(?:[\w.${]+:-?)*([a-z][\w+.-]*)://`)
	// hostlessScheme matches the schemes of URLs that name a file, a bucket or an entry of a vault.
	hostlessScheme = regexp.MustCompile(`(?i)^(file|unix|sqlite.*|classpath|s3a?|gs|op|secrets?|vault|ref\+.*)$`)
	// hostAfterLogin matches an "@" with what clearly is the rest of a URL, and not the rest of a password.
	hostAfterLogin = regexp.MustCompile(`@(?:[\w$,-]+[.:][\w$.,:-]+(?:/[\w$./@-]*)?|[\w$-]+/[\w$./-]*)` +
		`(?:[?;]\w+=|["']?\s|["'][,}\]])`)
	// webPort matches the start of a URL that has a usual port of a web server, and a path.
	webPort       = regexp.MustCompile(`^[\w.-]+:(80|443|[3589]000|[89]443|808\d)/`)
	hostParameter = regexp.MustCompile(`(?i)[?&;(](?:host|hostaddr|servername)=([^&;"')]+)`)
	wordWithLogin = regexp.MustCompile(`[^\s";]*@[^\s";]*`)
	// dsnHost matches the end of a DSN without a scheme, such as user:password@tcp(db:3306)/shop.
	dsnHost = regexp.MustCompile(`@(?:tcp\(([^()@]+)\)|(?://)?([\w$.-]+:\d+)|(?://)?([\w$.-]+)/\w)[^@]*$`)
	// pairStart matches a name before its value, such as host=, "host": or --host.
	pairStart = regexp.MustCompile(`(?i)(data source|[\w.-]+)(?:["']?\s*=>?|["']\s*[:,]|:\s|>)\s*|(?:^|\s)(-[\w.-]+)\s+`)
	// address matches a host with an optional port.
	address  = regexp.MustCompile(`^(?:\[([0-9a-fA-F:]+)\]|([\w$][\w$.-]*))(?::(\d{1,5}|\$))?$`)
	dnsName  = regexp.MustCompile(`^([a-z0-9][a-z0-9_-]{0,62}\.)*[a-z0-9][a-z0-9-]{0,62}$`)
	fileName = regexp.MustCompile(`\.(db|sqlite3?|json|ya?ml|toml|ini|conf|xml|txt|log|` +
		`sock|[jt]s|py|rb|php|go|jar)$`)
	qualifiedHost = regexp.MustCompile(`^[a-z0-9$.-]+\.(svc(\.[a-z.]+)?|[a-z0-9-]+\.(` + commonDomains + `)\.?)$`)
	serverPort    = regexp.MustCompile(`^(` + serverPorts + `)$`)
	// hostInCommand matches a host and its port as two words, as in "nc -z db 5432" and "replicaof cache 6379". It also
	// matches a host that is joined to the flag of a database's client, as in "mysql -hdb", and one that is looked up.
	hostInCommand = regexp.MustCompile(`\b(?:(?:nc|ncat|netcat|telnet)(?: +-\w+(?: +\d+)?)*|replicaof|slaveof|` +
		`sentinel monitor \S+)[ =]+["']?([\w$.-]+)["']? +["']?[\d$]|` +
		`\b(?:mysql|mariadb|psql|pg_|(?:create|drop)db|mongo)[^;&|]* -h["']?([\w$.-]+)|` +
		`^(?i:host(?:name)?|server|reverse_proxy) +["']?([\w$.-]+)["';]*$|(?:^|\s)-h([\w-]+\.[\w.-]+)|` +
		`(?:\b(?:until|while|if)|!|\(|^) *(?:nslookup|getent a?hosts) +(?:-\S+ +)*([\w$.-]+)`)
	// cloudSQLInstance matches PROJECT:REGION:INSTANCE, by which the Cloud SQL proxy finds a database.
	cloudSQLInstance = regexp.MustCompile(`\b[a-z][a-z0-9-]+:[a-z]+-[a-z]+\d+:[a-z][a-z0-9-]*`)
)

// quotedOr begins a group that matches a text in quotes, or else the pattern that follows.
const quotedOr = `(?:"(?:[^"\\]|\\.)*"|'(?:[^'\\]|\\.)*'|\{[^}"]*\}|`

// HostsIn returns the hosts that the setting with this name and text names, in lower case and without those that stay
// inside the Pod. The text may be a whole file. If secret is true, fewer words are taken for hosts.
func HostsIn(name, text string, secret bool) []string {
	name = nameInWords(name)
	if (passwordName.MatchString(name) && !strings.HasSuffix(name, "proxy pass")) || incomingName.MatchString(name) {
		return nil
	}
	var found []string
	listName := name
	text = xmlProperty.ReplaceAllString(escapedURL.Replace(text), " $1=")
	for line := range strings.Lines(unknownReference.ReplaceAllLiteralString(text, "$")) {
		line = strings.TrimSpace(line)
		if item, isItem := strings.CutPrefix(line, "- "); isItem {
			found = append(found, hostsInLine(listName, item, secret)...)
		} else if key, beginsList := strings.CutSuffix(line, ":"); beginsList {
			listName = nameInWords(key)
		} else if !ignoredLine.MatchString(line) {
			listName = name
			found = append(found, hostsInLine(name, line, secret)...)
		}
	}
	var hosts []string
	seen := map[string]bool{"": true}
	for _, host := range lists.Map(found, outsideHost) {
		if !seen[host] {
			seen[host] = true
			hosts = append(hosts, host)
		}
	}
	return hosts
}

var (
	// escapedURL undoes the escapes that Java's properties and PHP's JSON put into a URL.
	escapedURL = strings.NewReplacer(`\:`, ":", `\/`, "/")
	// xmlProperty matches the start of a pair such as <property name="host" value="db"/>.
	xmlProperty = regexp.MustCompile(`\s(?:name|key)="([\w.:-]+)"\s+value=`)
)

// nameInWords returns the name of a setting as words in lower case, so that DB_HOST and dbHost are both "db host".
func nameInWords(name string) string {
	return strings.ToLower(strings.Join(wordInName.FindAllString(name, -1), " "))
}

// hostsInLine returns the hosts in one line of a setting. Each step removes what it has read, so that no later step
// sees a password.
func hostsInLine(name, line string, secret bool) []string {
	if incomingName.MatchString(name) {
		return nil
	}
	line = withoutCredentials(line)
	instances := cloudSQLInstance.FindAllString(escapedSeparators.Replace(line), -1) // a URL may hold one anywhere
	hosts, line := cutURLs(line)
	hosts = append(hosts, instances...)
	line = wordWithLogin.ReplaceAllStringFunc(line, func(word string) string {
		if m := dsnHost.FindStringSubmatch(word); m != nil {
			hosts = append(hosts, addressList(m[1]+m[2]+m[3])...)
		}
		_, descriptor, _ := strings.Cut(word, "@(") // Oracle's (DESCRIPTION=…) has the hosts as pairs
		return "@" + descriptor
	})
	for _, at := range pairStart.FindAllStringIndex(line, -1) {
		hosts = append(hosts, hostsInValue(nameInWords(line[at[0]:at[1]]), line[at[1]:], secret)...)
	}
	byForm := hostsByForm(line, secret)
	if credentialName.MatchString(name) { // AUTH may name a Service too
		return append(hosts, slices.DeleteFunc(byForm, func(h string) bool { return !strings.Contains(h, ".svc") })...)
	}
	return slices.Concat(hosts, hostsInValue(name, line, secret), byForm)
}

// escapedSeparators undoes the escaping of a socket's path in a URL.
var escapedSeparators = strings.NewReplacer("%3A", ":", "%3a", ":", "%2F", "/", "%2f", "/")

// withoutCredentials returns the line without its passwords, tokens and user names. A URL stays, unless it is the value
// of a password.
func withoutCredentials(line string) string {
	return credentialPair.ReplaceAllStringFunc(line, func(pair string) string {
		at := urlStart.FindStringIndex(pair)
		if at != nil && !passwordName.MatchString(nameInWords(pair[:at[0]])) {
			return pair
		}
		return ";"
	})
}

// cutURLs returns the hosts of the URLs in a line, and the line without these URLs.
func cutURLs(line string) (hosts []string, rest string) {
	starts := urlStart.FindAllStringSubmatchIndex(line, -1)
	if len(starts) == 0 {
		return nil, line
	}
	var others strings.Builder
	others.WriteString(line[:starts[0][0]])
	for i, at := range starts {
		end := len(line)
		if i+1 < len(starts) {
			end = starts[i+1][0]
		}
		scheme := line[at[2]:at[3]]
		text := withoutLogin(scheme, line[at[1]:end])
		if scheme == "dns" { // gRPC writes dns:///host:port
			text = strings.TrimPrefix(text, "/")
		}
		url := upTo(text, " \t\"'<")
		if !hostlessScheme.MatchString(scheme) {
			hosts = append(hosts, addressList(upTo(url, authorityEnd))...)
		}
		for _, m := range hostParameter.FindAllStringSubmatch(url, -1) {
			hosts = append(hosts, addressList(m[1])...)
		}
		others.WriteString(";" + text[len(url):])
	}
	return hosts, others.String()
}

// authorityEnd are the characters that end the hosts of a URL.
const authorityEnd = "/?#;&\\)}| \t\"'<"

// withoutLogin returns the text after the "://" of a URL without the user and the password. It does not rely on
// net/url, because people put passwords with "@", "/" or "#" into URLs without escaping them.
func withoutLogin(scheme, text string) string {
	authority := upTo(text, authorityEnd)
	if !strings.Contains(authority, "@") && len(addressList(authority)) > 0 {
		// In user:12/ab@db, the authority only looks like a host with a port.
		isWebServer := strings.HasPrefix(scheme, "http") && webPort.MatchString(text)
		mayBeLogin := strings.Contains(authority, ":") && !isWebServer
		if !mayBeLogin || !strings.Contains(upTo(text, "= \t\""), "@") {
			return text
		}
	}
	end := len(text)
	if at := hostAfterLogin.FindStringIndex(text); at != nil {
		end = at[0] + 1
	}
	return text[strings.LastIndexByte(text[:end], '@')+1:]
}

// upTo returns the text before the first of these characters, or the whole text if it has none of them.
func upTo(text, characters string) string {
	if at := strings.IndexAny(text, characters); at >= 0 {
		return text[:at]
	}
	return text
}

// addressList returns the hosts at the start of a list such as "a:9092,b:9092". It stops at the first item that is no
// address.
func addressList(text string) (hosts []string) {
	for item := range strings.SplitSeq(text, ",") {
		m := address.FindStringSubmatch(strings.Trim(item, ` "'`))
		if m == nil {
			break
		}
		hosts = append(hosts, m[1]+m[2])
	}
	return hosts
}

// listSeparator replaces what stands between the items of a list by a comma.
var listSeparator = strings.NewReplacer(`", "`, ",", `","`, ",", ", ", ",")

// longestValue limits how much of a line is read as one value, so that a line with many names takes linear time.
const longestValue = 2048

// hostsInValue returns the hosts with which the text begins, if the name says that the value is an address. In a
// Secret, a single word needs a name such as HOST or SERVER, because an ADDRESS may be that of a wallet.
func hostsInValue(name, text string, secret bool) []string {
	isCertain := hostName.MatchString(name)
	isLikely := hostInName.MatchString(name) && !aboutHostName.MatchString(name) && !credentialName.MatchString(name)
	if incomingName.MatchString(name) || (!isCertain && !isLikely && !mayHoldHostName.MatchString(name)) {
		return nil
	}
	text = strings.TrimLeft(text[:min(len(text), longestValue)], `["'`)
	text = strings.TrimPrefix(text, "tcp:") // as SQL Server writes it
	value := upTo(listSeparator.Replace(text), authorityEnd)
	if !strings.HasPrefix(value, "[") {
		value = upTo(value, "]")
	}
	takesWord := !secret || serverName.MatchString(name)
	return slices.DeleteFunc(addressList(value), func(host string) bool {
		hasPort := strings.Contains(value, host+":")
		dots := strings.Count(host, ".")
		hasForm := dots == 1 || (dots > 1 && isLikely) || net.ParseIP(host) != nil
		mayBeService := hasForm && host == strings.ToLower(host) && !fileName.MatchString(host)
		isNamed := isCertain && (takesWord || strings.ContainsAny(host, ".:"))
		return !isNamed && !hasPort && !mayBeService
	})
}

// hostsByForm returns the words of a line that are hosts whatever their setting is called: a name in a cluster or in a
// common domain, a name with a port, and a private IP address that is the whole line. In a Secret the port has to be a
// well-known one, because admin:1234 may be a user with a password.
func hostsByForm(line string, secret bool) []string {
	var hosts []string
	if m := address.FindStringSubmatch(line); m != nil && net.ParseIP(m[1]+m[2]).IsPrivate() {
		hosts = append(hosts, m[1]+m[2])
	}
	for _, m := range hostInCommand.FindAllStringSubmatch(line, -1) {
		hosts = append(hosts, strings.Join(m[1:], ""))
	}
	isSeparator := func(r rune) bool { return strings.ContainsRune(" ,;=\"'()[]{}<>|&", r) }
	for _, word := range strings.FieldsFunc(line, isSeparator) {
		host, afterHost, _ := strings.Cut(upTo(word, "/"), ":")
		port := upTo(afterHost, ":") // a line of .pgpass goes on
		isPort := port == "80" || port == "443" || (len(port) >= 4 && address.MatchString("host:"+port))
		hasPort := serverPort.MatchString(port) || (isPort && !secret)
		// A key of a label, such as app.kubernetes.io/name, looks like a host with a path.
		isQualified := qualifiedHost.MatchString(host) && (isPort || word == host || strings.Contains(host, ".svc"))
		isName := host == strings.ToLower(host) && host != "tcp" && host != "port"
		if isQualified || (hasPort && isName) {
			hosts = append(hosts, host)
		}
	}
	return hosts
}

// outsideHost returns a host as the plan prints it. It returns "" if the text is no host, or if the host stays inside
// the Pod. Of a name that begins with an unknown reference, the domain is left.
func outsideHost(text string) string {
	if ip, err := netip.ParseAddr(text); err == nil {
		if ip.IsLoopback() || ip.IsUnspecified() {
			return ""
		}
		return ip.String()
	}
	if text != "" && cloudSQLInstance.FindString(text) == text {
		return text
	}
	host := strings.ToLower(strings.TrimSuffix(text, "."))
	if at := strings.LastIndexByte(host, '$'); at >= 0 {
		_, host, _ = strings.Cut(host[at:], ".")
		if !strings.Contains(host, ".") || strings.HasPrefix(host, "svc.") {
			return ""
		}
	}
	lastLabel := host[strings.LastIndexByte(host, '.')+1:]
	isWord := lastLabel == "localhost" || isSwitch.MatchString(host) || strings.Trim(lastLabel, "0123456789") == ""
	if isWord || len(host) > 253 || !dnsName.MatchString(host) {
		return ""
	}
	return host
}
