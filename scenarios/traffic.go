package scenarios

import (
	"crypto/sha256"
	"encoding/hex"
	"encoding/json"
	"errors"
	"fmt"
	"net/url"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"time"

	"go.yaml.in/yaml/v4"
	"golang.org/x/net/http/httpguts"

	"github.com/plimsoll/plimsoll/internal/lists"
)

type Traffic struct {
	// URL that hit paths are added to; empty if the workload knows its own addresses.
	URL      string   `json:"url,omitempty"`
	Protocol Protocol `json:"protocol"`
	// Timeout of one hit, from its actual start. A slower hit is recorded as censored at this value.
	Timeout time.Duration `json:"timeout_ns"`
	// Connections to each replica that hits are spread over; 0: as many as hits need at the same time, and with HTTP/2
	// and gRPC DefaultConnections, or fewer if one would get less than a hit a second.
	Connections int `json:"connections,omitempty"`
	// MaxInFlight caps the hits in flight over all replicas. Further hits are dropped and counted.
	MaxInFlight int      `json:"max_in_flight"`
	Arrivals    Arrivals `json:"arrivals"`
	// Seed of the schedule and of the choice of hits: equal seeds give equal hits at equal instants.
	Seed uint64 `json:"seed"`
	// HitsPerConnection closes a connection after that many hits; 0: never.
	HitsPerConnection int `json:"hits_per_connection"`
	// ConnectionLifetime closes a connection after that time; 0: never.
	ConnectionLifetime time.Duration `json:"connection_lifetime_ns"`
	// FollowRedirects follows at most 10 per hit.
	FollowRedirects bool `json:"follow_redirects"`
	TLS             TLS  `json:"tls"`
	// Assumed lists what Plimsoll guessed and nobody confirmed: "path", "rate". Such results can't be applied.
	Assumed []string `json:"assumed,omitempty"`
	// Learned: the hits are those of the live Pods, which get none of them from a test of a copy.
	Learned bool `json:"learned,omitempty"`
	// RateAccepted: the rate is one that Plimsoll suggested, and that the user accepted with Enter. Results say so.
	RateAccepted bool `json:"rate_accepted,omitempty"`
	// RepeatRare says which rare hits a search sends again after each load; empty: those that read.
	RepeatRare Repeat `json:"repeat_rare,omitempty"`
	// GRPC is nil for other protocols, and for server reflection.
	GRPC *GRPC `json:"grpc,omitempty"`
	// Command is a program that sends the hits, with its arguments; empty: Plimsoll sends Hits. ${NAME} is replaced from
	// the environment.
	Command []string `json:"command,omitempty"`
	// Env is added to the environment of Command.
	Env []Variable `json:"-" msgpack:"-"`
	// Directory is where Command runs; empty in a cluster: that of the image.
	Directory string `json:"-" msgpack:"-"`
	// Image holds the Command in a cluster.
	Image string `json:"image,omitempty"`
	// Hits are the kinds of hit, each with the share weight / sum of weights; none with a Command. The steps of a visit
	// follow each other: see Visits.
	Hits []Hit `json:"hits"`
	// Queue is nil unless Hits are messages for a worker.
	Queue *Queue `json:"queue,omitempty"`
	// Login is nil if hits need nothing of the kind.
	Login *Login `json:"login,omitempty"`
	// Users is nil if no cookie is sent back.
	Users *Users `json:"users,omitempty"`
	// Setup and Teardown are sent once each, in order, before and after each load. They are not measured.
	Setup    []Hit `json:"setup,omitempty"`
	Teardown []Hit `json:"teardown,omitempty"`
}

type Protocol string

// HTTP2 uses TLS for https URLs and prior knowledge (h2c) for http URLs.
const (
	HTTP1 Protocol = "http/1.1"
	HTTP2 Protocol = "http/2"
	GRPCP Protocol = "grpc"
)

type Arrivals string

const (
	Uniform Arrivals = "uniform" // equal gaps
	Poisson Arrivals = "poisson" // independent exponential gaps with the same mean
)

// Repeat chooses among rare hits.
type Repeat string

const (
	RepeatReads Repeat = "reads"
	RepeatAll   Repeat = "all"
	RepeatNone  Repeat = "none"
)

// Scheme of replicas, which are loaded by their addresses: whoever configures TLS expects it, unless only a log-in elsewhere needs it.
func (t Traffic) Scheme() string {
	if t.TLS != (TLS{}) && (t.Login == nil || t.Login.URL == "") {
		return "https"
	}
	return "http"
}

// TLS has PEM files.
type TLS struct {
	CAFile     string `json:"ca_file,omitempty"`
	CertFile   string `json:"cert_file,omitempty"`
	KeyFile    string `json:"key_file,omitempty"`
	ServerName string `json:"server_name,omitempty"`
	// SkipVerify accepts any certificate; every report says so.
	SkipVerify bool `json:"skip_verify,omitempty"`
}

// GRPC says where method descriptors come from; empty: server reflection.
type GRPC struct {
	ProtoFiles  []string `json:"proto_files,omitempty"`
	ImportPaths []string `json:"import_paths,omitempty"`
}

// Decodes is true if hits may cost much more than their sending: a reply is unpacked to look into it, or a message is
// encoded for each call.
func (t Traffic) Decodes() bool {
	hasSession := t.Login.KeepsCookies() || slices.ContainsFunc(t.Hits, Hit.sendsCookie)
	if t.HasVisits() || hasSession || slices.ContainsFunc(t.Hits, Hit.ChecksBody) {
		return true
	}
	return (t.Protocol == HTTP2 || t.Protocol == GRPCP) && slices.ContainsFunc(t.Hits, func(h Hit) bool {
		return h.BodyContains != "" || t.Protocol == GRPCP && strings.Contains(h.Body.Reveal(), "{{")
	})
}

// Hit is one kind of call. Path, header values and body are templates: see ParseTemplate.
type Hit struct {
	Name   string  `json:"name"`
	Weight float64 `json:"weight"`
	// Method of HTTP, or "package.Service/Method" of gRPC.
	Method string `json:"method"`
	Path   string `json:"path"`
	// Headers in the order of the file.
	Headers []Variable `json:"-" msgpack:"-"`
	Body    Secret     `json:"-" msgpack:"-"`
	// BodyMarked is Variable.Marked for the body.
	BodyMarked bool `json:"-" msgpack:"-"`
	// BodyType is the Content-Type of a body that was written as fields. It wins over a header.
	BodyType string `json:"body_type,omitempty"`
	// Data rows, used in order and then again from the first; nil: none.
	Data *Data `json:"-" msgpack:"-"`
	// Status codes that count as ok; empty: 2xx and 304, or 0 (OK) for gRPC.
	Status []int `json:"expected_status,omitempty"`
	// BodyContains is text that an ok reply contains; empty: not checked.
	BodyContains string `json:"expected_body_contains,omitempty"`
	// BodyNotContains is text that an ok reply does not contain; empty: not checked.
	BodyNotContains string `json:"expected_body_not_contains,omitempty"`
	// JSON has the fields that the body of an ok reply has.
	JSON []ExpectedField `json:"expected_json,omitempty"`
	// AllowLoginPage and AllowGraphQLErrors count such replies as ok.
	AllowLoginPage     bool `json:"allow_login_page,omitempty"`
	AllowGraphQLErrors bool `json:"allow_graphql_errors,omitempty"`
	// Visit is the name of the visit that this hit is a step of; empty: it is sent alone.
	Visit string `json:"visit,omitempty"`
	// Save has the values that the later steps get from the reply, and Pause is the time until the next step.
	Save  []Saved       `json:"save,omitempty"`
	Pause time.Duration `json:"pause_ns,omitempty"`
}

// sendsCookie reports whether the request has a Cookie header. Its replies are then searched for a log-in form.
func (h Hit) sendsCookie() bool {
	return slices.ContainsFunc(h.Headers, func(v Variable) bool { return strings.EqualFold(v.Name, "Cookie") })
}

// templates are its path, its body, the values of its headers, and the values that it expects.
func (h *Hit) templates() []string {
	all := []string{h.Path, h.Body.Reveal()}
	for _, header := range h.Headers {
		all = append(all, header.Value.Reveal())
	}
	for _, expected := range h.JSON {
		all = append(all, expected.Value)
	}
	return all
}

// Values of Traffic.Assumed.
const (
	AssumedPath = "path"
	AssumedRate = "rate"
)

// DefaultConnections are enough to reach every worker of a service that shares its connections out among processes.
const DefaultConnections = 32

// DefaultMaxInFlight is Traffic.MaxInFlight if the scenario file does not set it.
const DefaultMaxInFlight = 1000

func defaultTraffic() Traffic {
	return Traffic{
		Protocol: HTTP1, Timeout: 10 * time.Second, MaxInFlight: DefaultMaxInFlight, Arrivals: Poisson, Seed: 1,
	}
}

func trafficFields(d *draft) []field {
	t, messages := &d.Traffic, &d.messages
	return []field{
		{key: "url", value: scalar(&t.URL, baseURL()),
			doc: "The base URL of the requests. When testing a copy in Kubernetes or Docker, Plimsoll connects to the copy instead of the URL's host."},
		{key: "assumed", value: list(&t.Assumed, 0, func(s *string) value { return scalar(s, choice(AssumedPath, AssumedRate)) }),
			doc: "What Plimsoll [guessed](kubernetes.md#what-is-sent). Guessed traffic may be too light, so Plimsoll recommends no less than the live Pods use. Delete this key once the traffic is realistic."},
		{key: "learned", value: scalar(&t.Learned, yesNo()),
			doc: "The requests come from the live Pods' logs or metrics. " +
				"Plimsoll then lists them all in its plan, tries none on a live Pod, " +
				"and keeps their data out of reports."},
		{key: "rate_accepted", value: scalar(&t.RateAccepted, yesNo()),
			doc: "The rate is one that Plimsoll suggested and you accepted with Enter, so results warn of it. " +
				"Delete this key once you know the peak."},
		{key: "repeat_rare", value: scalar(&t.RepeatRare, choice(RepeatReads, RepeatAll, RepeatNone)),
			doc: "Which [rare requests](load.md#rare-requests) `tune` repeats after each trial. " +
				"Default: reads, so no write is repeated."},
		{key: "protocol", value: scalar(&t.Protocol, protocols()),
			doc: "How requests are sent. http/2 and grpc use TLS for https URLs, and cleartext HTTP/2 (h2c) otherwise."},
		{key: "timeout", value: scalar(&t.Timeout, duration(time.Millisecond, time.Hour)), doc: "How long a request may take once it is sent."},
		{key: "connections", value: scalar(&t.Connections, whole(1, 100_000)),
			doc: "The number of connections to each replica. Raise it if some of your server's worker processes get no requests. Default: as many as needed for http/1.1, and normally 32 for http/2 and grpc."},
		{key: "max_in_flight", value: scalar(&t.MaxInFlight, whole(1, 1_000_000)),
			doc: "Cap on the requests in flight, divided among the replicas. Further requests are dropped, and count as errors."},
		{key: "arrivals", value: scalar(&t.Arrivals, choice(Uniform, Poisson)),
			doc: "How requests are spaced: evenly, or at random with the same mean rate."},
		{key: "seed", value: scalar(&t.Seed, seed()), doc: "The random seed that decides which request is sent when."},
		{key: "hits_per_connection", value: scalar(&t.HitsPerConnection, whole(0, 1_000_000_000)), doc: "Closes a connection after that many requests. 0: never."},
		{key: "connection_lifetime", value: scalar(&t.ConnectionLifetime, duration(0, longest)), doc: "Closes a connection after that time. 0s: never."},
		{key: "follow_redirects", value: scalar(&t.FollowRedirects, yesNo()), doc: "Follows up to 10 redirects within one request."},
		{key: "tls", value: object(&t.TLS, "traffic.tls", func() []field { return tlsFields(&t.TLS) }), doc: "TLS settings, with PEM files relative to the scenario file. This key turns on HTTPS, unless `traffic.url` sets the scheme."},
		{key: "grpc", value: optional(&t.GRPC, grpcValue), doc: "The .proto files that describe the gRPC service. Default: server reflection."},
		{key: "headers", value: variables(&d.headers, headerNames),
			doc: "Headers for every request to the workload, such as Host or Authorization. " +
				"A request's own header of the same name wins."},
		{key: "hits", value: hitsValue(&t.Hits), doc: "The requests and visits to send, mixed according to their `weight`. Required unless you set `traffic.command` or `traffic.queue`."},
		{key: "queue", value: optional(&t.Queue, func(q *Queue) value { return queueValue(q, messages) }),
			doc: "Sends messages to a [worker](workers.md), in place of requests."},
		{key: "login", value: optional(&t.Login, loginValue),
			doc: "An unmeasured [log-in request](load.md#a-log-in) that gets a token or a session for the other requests."},
		{key: "users", value: optional(&t.Users, usersValue),
			doc: "[Simulated users](load.md#sessions-and-cookies) that keep cookies. " +
				"Not available with gRPC or `traffic.command`. " +
				"Default, unless a log-in gives a session: 200 users or one for each account, " +
				"with 20 requests per visit."},
		{key: "setup", value: list(&t.Setup, 1, aroundValue), doc: "Unmeasured requests, sent once and in order before each load test, for example to create test data."},
		{key: "teardown", value: list(&t.Teardown, 1, aroundValue), doc: "Unmeasured requests, sent once and in order after each load test."},
		{key: "command", value: list(&t.Command, 1, func(s *string) value { return scalar(s, anyText()) }),
			doc: "The command line of [your own load tool](load.md#jmeter-locust-artillery-and-k6), with variables such as `${URL}`."},
		{key: "env", value: variables(&t.Env, environmentNames), doc: "Environment variables for `traffic.command`."},
		{key: "image", value: scalar(&t.Image, text()), doc: "The image that runs `traffic.command` in a cluster. It must contain the load tool and its scripts."},
	}
}

// protocols names the way out for a protocol that Plimsoll does not send.
func protocols() form[Protocol] {
	f := choice(HTTP1, HTTP2, GRPCP)
	plain := f.parse
	f.parse = func(n *yaml.Node) (Protocol, error) {
		if advice := wayOut(n.Value); advice != "" {
			return "", errors.New(advice)
		}
		return plain(n)
	}
	return f
}

func baseURL() form[string] {
	f := text()
	plain := f.parse
	f.words = "a URL such as http://shop.example:8080"
	f.schema = schema{"type": "string", "pattern": `^https?://[^?#]+$`}
	f.parse = func(n *yaml.Node) (string, error) {
		s, err := plain(n)
		if err != nil {
			return "", err
		}
		return s, CheckURL(s)
	}
	return f
}

func tlsFields(t *TLS) []field {
	file := text()
	file.words = "a file name"
	return []field{
		{key: "ca_file", value: scalar(&t.CAFile, file), doc: "Certificates of the authorities to trust. Default: the system's certificates."},
		{key: "cert_file", value: scalar(&t.CertFile, file), doc: "Client certificate, for mutual TLS; needs key_file."},
		{key: "key_file", value: scalar(&t.KeyFile, file), doc: "Private key of the client certificate."},
		{key: "server_name", value: scalar(&t.ServerName, text()), doc: "The host name for SNI and for checking the certificate. Default: the host of the URL."},
		{key: "skip_verify", value: scalar(&t.SkipVerify, yesNo()), doc: "Accepts any server certificate. Reports mention this setting."},
	}
}

func grpcValue(g *GRPC) value {
	name := func(s *string) value { return scalar(s, text()) }
	return object(g, "traffic.grpc", func() []field {
		return []field{
			must(field{key: "proto_files", value: list(&g.ProtoFiles, 1, name), doc: "The .proto files, relative to an import path or to the scenario file."}),
			{key: "import_paths", value: list(&g.ImportPaths, 1, name), doc: "Folders with imported .proto files."},
		}
	})
}

func hitValue(h *Hit) value {
	fields := callFields(h) // sets defaults
	return object(h, "an entry of traffic.hits", func() []field {
		return append([]field{
			must(field{key: "name", value: scalar(&h.Name, name()), doc: "Name in reports."}),
			{key: "weight", value: scalar(&h.Weight, number(0, 1_000_000)), doc: "How often this request is sent, relative to the others."},
		}, fields...)
	})
}

func (h *Hit) setDefaults() {
	h.Weight = 1
	h.Method = "GET"
	h.Path = "/"
}

// callFields say what is sent, and what counts as ok.
func callFields(h *Hit) []field {
	h.setDefaults()
	return []field{
		{key: "method", value: scalar(&h.Method, text()),
			doc: "The HTTP method; POST with `form` or `multipart`. For gRPC, you must give `package.Service/Method`."},
		{key: "path", value: scalar(&h.Path, text()), doc: "Path and query, which may contain [templates](#templates). Not for grpc."},
		{key: "headers", value: variables(&h.Headers, headerNames), doc: "HTTP headers or gRPC metadata. Values may contain templates."},
		{key: "body", value: bodyValue(h), doc: "The request body, or the gRPC message as JSON. Plimsoll expands templates unless you set `raw: true`, and adds a Content-Type for JSON and forms."},
		{key: "form", value: formValue(h, false),
			doc: "The fields of an HTML form, in place of `body`. " +
				"Each value is a [source](#a-source), and Plimsoll escapes it."},
		{key: "multipart", value: formValue(h, true),
			doc: "The fields and files of an [upload](load.md#uploads), in place of `body`."},
		{key: "data", value: dataValue(&h.Data), doc: "A [data file](load.md#data-files) with values for `{{.column}}` templates, one row per request."},
		{key: "expect", value: object(nil, "expect of a request", func() []field { return expectFields(h) }), doc: "Which replies count as success."},
	}
}

// CheckURL tells whether text can be traffic.url: http or https, with a host, without user, query and fragment.
func CheckURL(text string) error {
	u, err := url.Parse(text)
	switch {
	case err != nil:
		return fmt.Errorf("is not a URL")
	case u.Scheme == "ws" || u.Scheme == "wss":
		return errors.New("it is the address of a WebSocket, and " + noWebSockets)
	case !strings.HasPrefix(text, "http://") && !strings.HasPrefix(text, "https://"):
		return fmt.Errorf("%q does not begin with http:// or https://", text)
	case u.User != nil:
		return fmt.Errorf("holds a user or password; send it as an Authorization header from {env: NAME}")
	case u.Hostname() == "":
		return fmt.Errorf("%q has no host", text)
	case strings.ContainsAny(text, "?#"):
		return fmt.Errorf("%q has a query or fragment; write it in the path of a request", text)
	}
	return nil
}

// PathOf is the path and query of a URL as a template. The URL may lack its scheme.
func PathOf(address string) string {
	if !strings.Contains(address, "://") {
		address = "http://" + address
	}
	_, rest, _ := strings.Cut(address, "://")
	if i := strings.IndexAny(rest, "/?"); i >= 0 && action.MatchString(rest[i:]) { // net/url would escape the braces
		path, _, _ := strings.Cut(rest[i:], "#")
		return "/" + strings.TrimPrefix(path, "/")
	}
	if u, err := url.Parse(address); err == nil {
		return u.RequestURI()
	}
	return "/"
}

var grpcMethod = regexp.MustCompile(`^[A-Za-z_][A-Za-z0-9_.]*/[A-Za-z_][A-Za-z0-9_]*$`)

// finishHit takes the names of the values that a log-in gives, and the values that earlier steps save.
func (r *reader) finishHit(h *Hit, t *Traffic, login []string, saved []Saved) {
	if !r.sound(&h.Data, &t.Protocol) {
		return
	}
	if t.Protocol == GRPCP {
		r.checkGRPCHit(h)
	} else {
		r.checkHTTPHit(h)
	}
	if login != nil && !r.sound(&t.Login.Hit.Data) {
		return // its columns are not known
	}
	template := func(to any, text string) {
		err := r.checkTemplate(text, h, t, login, saved)
		if to == &h.Body && errors.Is(err, ErrTemplate) {
			err = fmt.Errorf("%w, and {file: NAME, raw: true} sends a body as it is", err)
		}
		if err != nil && r.given(to) && r.sound(to) {
			r.problem(r.at(to), "%s", err)
		}
	}
	template(&h.Path, h.Path)
	template(&h.Body, h.Body.Reveal())
	for i := range h.Headers {
		template(&h.Headers[i].Value, h.Headers[i].Value.Reveal())
	}
	for i := range h.JSON {
		template(&h.JSON[i].Value, h.JSON[i].Value)
	}
	r.warnOfValues(h, t, login)
	r.warnOfSaved(h, saved)
	for _, text := range h.Warnings() {
		r.warn(r.at(&h.Body, h), "%s", text)
	}
}

func (r *reader) checkGRPCHit(h *Hit) {
	switch {
	case !r.given(&h.Method):
		r.problem(r.at(h), "method is missing; grpc needs package.Service/Method")
	case r.sound(&h.Method) && !grpcMethod.MatchString(h.Method):
		r.problem(r.at(&h.Method), "%q is not a gRPC method; write package.Service/Method", h.Method)
	}
	if r.given(&h.Path) {
		r.problem(r.at(&h.Path), "a gRPC call has no path; remove it")
	}
	h.Path = ""
	if h.BodyType != "" {
		r.problem(r.at(&h.Body), "a gRPC call has no form; write its message as JSON under body")
	}
	if r.given(&h.BodyNotContains) || r.given(&h.JSON) {
		r.problem(r.at(&h.BodyNotContains, &h.JSON), "this key is for HTTP; a gRPC call has status and body_contains")
	}
	for i := range h.Status {
		if at := &h.Status[i]; *at > 16 && r.sound(at) {
			r.problem(r.at(at), "%d is not a gRPC status; allowed: 0 to 16", *at)
		}
	}
}

func (r *reader) checkHTTPHit(h *Hit) {
	if h.BodyType != "" && !r.given(&h.Method) {
		h.Method = "POST"
	}
	switch method := strings.ToUpper(h.Method); {
	case !r.sound(&h.Method):
	case !httpguts.ValidHeaderFieldName(h.Method):
		r.problem(r.at(&h.Method), "%q is not an HTTP method", h.Method)
	case h.Method != method:
		r.problem(r.at(&h.Method), "%q is not an HTTP method; write %s", h.Method, method)
	}
	if r.sound(&h.Path) && !validPath(h.Path) {
		r.problem(r.at(&h.Path), "%q is not a path; it begins with / and has no spaces and no #", h.Path)
	}
	for i := range h.Status {
		if at := &h.Status[i]; *at < 100 && r.sound(at) {
			r.problem(r.at(at), "%d is not an HTTP status; allowed: 100 to 599", *at)
		}
	}
}

// validPath ignores templates: their values are not known yet.
func validPath(text string) bool {
	if !strings.HasPrefix(text, "/") {
		return false
	}
	plain := strings.Join(literals(text), "")
	return !strings.ContainsFunc(plain, func(c rune) bool { return c <= ' ' || c == 0x7f || c == '#' })
}

// Digest is a SHA-256 in hex, equal for traffic that loads a workload equally. Addresses, folders and secrets are not
// in it: of headers, data and marked bodies it has only names, counts and lengths.
func (t Traffic) Digest() string {
	t.URL, t.TLS.CAFile, t.TLS.CertFile, t.TLS.KeyFile, t.Assumed, t.Learned = "", "", "", "", nil, false
	t.RateAccepted, t.RepeatRare = false, ""
	if t.GRPC != nil {
		t.GRPC = &GRPC{ProtoFiles: lists.Map(t.GRPC.ProtoFiles, filepath.Base)}
	}
	if t.Queue != nil {
		t.Queue = new(*t.Queue)
		t.Queue.URL, t.Queue.Management = "", ""
	}
	hidden := lists.Map(t.AllHits(), func(h *Hit) unprinted { return unprintedOf(*h) })
	text, err := json.Marshal(struct {
		Traffic Traffic
		Hidden  []unprinted
	}{t, hidden})
	if err != nil {
		return "" // a weight that is no number; Read accepts none
	}
	sum := sha256.Sum256(text)
	return hex.EncodeToString(sum[:])
}

// unprinted is what Digest needs and the JSON of a hit lacks.
type unprinted struct {
	Headers, Columns []string
	Body             string
	Length, Rows     int
}

func unprintedOf(h Hit) unprinted {
	u := unprinted{Length: len(h.Body.Reveal())}
	for _, v := range h.Headers {
		u.Headers = append(u.Headers, v.Name)
	}
	if h.Data != nil {
		u.Columns, u.Rows = h.Data.Columns, len(h.Data.Rows)
	}
	if !h.BodyMarked {
		u.Body = h.Body.Reveal()
	}
	return u
}
