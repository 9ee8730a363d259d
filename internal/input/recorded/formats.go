package recorded

import (
	"fmt"
	"regexp"
	"slices"
	"strings"
)

// format is one way to write a call as a line of text. The groups of its pattern are named after parts. If it has none for the time, the
// first time in the line is taken.
type format struct {
	name string
	// mark is in every line of the format, and is much faster to look for than the pattern.
	mark    string
	pattern *regexp.Regexp
}

func newFormat(name, mark, pattern string) format {
	return format{name, mark, regexp.MustCompile(strings.NewReplacer(
		"REQUEST", `"(?P<request>[A-Z]+ [^"\\]*(?:\\.[^"\\]*)*)"`,
		"METHOD", `(?P<method>GET|HEAD|POST|PUT|PATCH|DELETE|OPTIONS)`,
		"PATH", `(?P<path>(?:/|https?://)[^\s"]*)`,
		"STATUS", `(?P<status>[1-5]\d\d)\b`,
		"SIZE", `(?: (?P<size>\d+)(?: "|$))?`,
		"[TIME]", `\[(?P<time>[^\]\[]+)\]`,
	).Replace(pattern))}
}

const (
	commonFormat   = "nginx or Apache"
	ingressNginx   = "ingress-nginx"
	bareCloudFront = "CloudFront without #Fields"
)

// formats have a host, a cache or a status that only its place tells. Other lines are read word by word.
// They are tried in order. A line may have any prefix, unless the pattern begins with ^.
var formats = []format{
	newFormat("Envoy or Istio", `Z] "`, `^[TIME] REQUEST (?P<status>\d+) [A-Z,-]+ (?:.*" "(?P<host>[^"]*)" "(?:-|[^" ]*[:/][^" ]*)"(?: (?P<upstream>[^" ]+)[^"]*)?$)?`),
	newFormat(ingressNginx, `] [`, `[TIME] REQUEST STATUS \S+ "[^"]*" "[^"]*" \d+ [\d.]+ \[(?P<host>[^\]]*)\] \[`),
	newFormat(commonFormat, `] "`,
		`^(?P<host>[\d.-]*[A-Za-z][\w-]*[.:][\w.:-]+) [\da-fA-F:.]+(?: \S+){2,3} [TIME] REQUEST STATUSSIZE`),
	newFormat(commonFormat, `] "`, `[TIME] REQUEST (?P<status>\d+)\bSIZE`),
	newFormat("HAProxy", `/`, `[TIME] \S+ \S+ (?:-?\d+/){4}\+?\d+ (?P<status>-?\d+) [^"]*REQUEST`),
	newFormat("AWS load balancer", ` HTTP/`, `:\d+ \S+ -?[\d.]+ -?[\d.]+ -?[\d.]+ (?P<status>\d+|-) \S+ \d+ \d+ REQUEST`),
	newFormat(bareCloudFront, "\t", `^(?P<date>\S+)\t(?P<time>\S+)(?:\t\S+){3}\tMETHOD\t\S+\tPATH\t(?P<status>\d+)\t\S+\t\S+\t(?P<query>\S+)\t\S+\t(?P<cache>\S+)\t\S+\t(?P<host>\S+)`),
	newFormat("Nginx Proxy Manager", `[Client `, `[TIME] (?:(?P<cache>\S+) \S+ )?STATUS - METHOD https? (?P<host>\S+) "PATH"`),
}

// prefix is what kubectl logs (--prefix, --timestamps), a container runtime or Compose put before a line.
var prefix = regexp.MustCompile(`^(?:\[pod/[^\]]+\] |[\w.-]+ +\| )?(?:(\d{4}-\d\d-\d\dT[\d:.]+(?:Z|[+-]\d\d:\d\d)) (?:std(?:out|err) [FP] )?)?`)

// cutPrefix returns the line without its prefix, and the time in that.
func cutPrefix(line string) (bare, at string) {
	head := line[:min(len(line), 400)]
	if !strings.HasPrefix(head, "[pod/") && strings.IndexByte(head, '-') != len("2026") && !strings.Contains(head, " | ") { // far faster than the pattern
		return line, ""
	}
	m := prefix.FindStringSubmatch(head)
	return line[len(m[0]):], m[1]
}

// colours are those of a terminal.
var colours = regexp.MustCompile("\x1b\\[[\\d;]*m")

// part is what a group of a pattern, or a field, tells of a call.
type part int

const (
	partTime part = iota
	partDate
	partRequest // GET /path HTTP/1.1
	partMethod
	partPath
	partQuery
	partStatus
	partHost
	partUpstream // Envoy's cluster
	partCache
	partMessage // a whole line of another format
	partClient
	partForwarded
	partAgent
	partID // of the request
	partThread
	partLogger
	partDirection
	partSize // of the reply
	partScheme
	parts
)

var partNames = [parts]string{"time", "date", "request", "method", "path", "query", "status", "host", "upstream",
	"cache", "message", "client", "forwarded", "agent", "id", "thread", "logger", "direction", "size", "scheme"}

const userParts = "time, date, request, method, path, query, status, host, client, agent"

// usualNames of fields, the best first: in lower case, with only their letters and digits. A name may span objects, so urlpath
// is also {"url": {"path": …}}.
var usualNames = [parts]string{
	partTime: "starttime startutc startedat edgestarttimestamp timeiso8601 timelocal requesttimeepoch timestamp time ts t msec datetime eventtime " +
		"timegenerated asctime timeunixnano requesttime",
	partDate:    "date",
	partRequest: "request requestline req",
	partMethod:  "requestmethod httpmethod csmethod clientrequestmethod method verb httpverb reqmethod",
	partPath: "originalrequesturiwithargs requesturi clientrequesturi originalurl urloriginal requesturl urlfull httptarget xenvoyoriginpath " +
		"xenvoyoriginalpath fullpath uri requestpath clientrequestpath urlpath uripath httppath csuri csuristem requri httpurl url path request",
	partQuery: "requestquery querystring csuriquery urlquery uriquery httpquery rawquery queryparams args query qs",
	partStatus: "statuscode responsecode responsestatus downstreamstatus edgeresponsestatus elbstatuscode httpstatus httpstatuscode " +
		"responsestatuscode scstatus status code",
	partHost:     "authority xhostheader httphost vhost requesthost clientrequesthost originalhost cshost urldomain domainname headershost reqhost servername host",
	partUpstream: "upstreamcluster",
	partCache:    "xedgeresulttype cachecachestatus upstreamcachestatus cachehit",
	partMessage:  "log textpayload message msg line body content raw event m",
	partClient: "clientip clientaddr clientaddress remoteip remoteaddr remoteaddress remotehost remote " +
		"peerip peeraddr peer downstreamremoteaddress sourceip srcip cip ipaddress ip client clienthost addr from",
	partForwarded: "xforwardedfor headersxforwardedfor httpxforwardedfor forwardedfor xff xrealip " +
		"headersxrealip realip",
	partAgent:     "useragent httpuseragent headersuseragent requestuseragent useragentoriginal csuseragent ua agent",
	partID:        "requestid reqid xrequestid headersxrequestid correlationid correlation rid traceid id",
	partThread:    "threadname thread threadid pid",
	partLogger:    "loggername logger sourcecontext category component name",
	partDirection: "direction spankind kind type",
	partSize: "bodybytessent responsebodysize responsebodybytes responsesize responsebytes bytessent bytesout " +
		"downstreamcontentsize scbytes bytes size",
	partScheme: "xforwardedproto headersxforwardedproto httpxforwardedproto forwardedproto requestscheme scheme",
}

// otherObjects describe something else than the call, though their fields have the same names.
var otherObjects = []string{"body", "params", "query", "file", "upstream", "referer", "referrer", "kubernetes", "resource", "route", "service",
	"user", "error", "err", "db", "agent", "headers", "order", "session"}

func userPattern(text string) (*regexp.Regexp, error) {
	pattern, err := regexp.Compile(text)
	if err != nil {
		return nil, fmt.Errorf("--pattern: %w", err)
	}
	for _, name := range pattern.SubexpNames() {
		if name != "" && !slices.Contains(partNames[:], name) {
			return nil, fmt.Errorf("--pattern: a group is called %q; the names are %s", name, userParts)
		}
	}
	if pattern.SubexpIndex("path") < 0 && pattern.SubexpIndex("request") < 0 {
		return nil, fmt.Errorf("--pattern needs a group that is called path or request, as in %s", patternExample)
	}
	return pattern, nil
}

const patternExample = `'(?P<time>\S+) (?P<method>[A-Z]+) (?P<path>\S+) (?P<status>\d+)'`
