package recorded

import (
	"cmp"
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/url"
	"path"
	"path/filepath"
	"slices"
	"strings"

	"github.com/spf13/pflag"

	"github.com/plimsoll/plimsoll/internal/input"
)

// Options of curl as NAME or NAME:LETTER, with = after those that take a value.
const (
	curlRead = "request:X= header:H= url= data:d= data-ascii= data-raw= data-binary= data-urlencode= json= form:F= form-string= url-query= " +
		"upload-file:T= get:G head:I user:u= oauth2-bearer= cookie:b= user-agent:A= referer:e= range:r="
	// curlNamed change how a call is sent, and have no place in a hit.
	curlNamed = "insecure:k location:L location-trusted compressed http1.0:0 http2 http2-prior-knowledge http3 cacert= capath= cert:E= key= cert-type= " +
		"proxy:x= proxy-user:U= resolve= connect-to= unix-socket= max-time:m= digest ntlm negotiate anyauth netrc:n aws-sigv4= limit-rate= interface="
	// curlQuiet change only what curl prints, or how it tries again.
	curlQuiet = "silent:s show-error:S verbose:v include:i show-headers fail:f fail-with-body output:o= remote-name:O remote-header-name:J write-out:w= " +
		"dump-header:D= cookie-jar:c= progress-bar:# no-progress-meter no-buffer:N globoff:g path-as-is http1.1 basic ipv4:4 ipv6:6 disable:q retry= " +
		"retry-delay= retry-max-time= retry-all-errors retry-connrefused connect-timeout= max-redirs= noproxy= trace= trace-ascii= tlsv1.2 tlsv1.3 " +
		"ssl-no-revoke create-dirs no-keepalive"
)

func (t *Traffic) readCurl(from io.Reader) error {
	script, err := readText(from, maxCommands)
	if err != nil {
		return err
	}
	commands, err := readShell(string(script))
	if err != nil {
		return err
	}
	for _, command := range commands {
		if len(command.words) == 0 {
			continue
		}
		if program := strings.TrimSuffix(path.Base(command.words[0]), ".exe"); program != "curl" {
			t.notCurl.add(program)
			continue
		}
		calls, err := curlCalls(command.words[1:])
		if err != nil {
			return fmt.Errorf("line %d: %w", command.line, err)
		}
		for _, c := range calls {
			t.markMonitor(&c)
			t.add(c)
		}
	}
	return nil
}

// curl is what the options of one command have said so far.
type curl struct {
	call
	urls, data, query []string
	form              []formPart
	dataInQuery       bool
	fileBytes         int
	// usualMethod and usualType hold unless -X and -H say otherwise.
	usualMethod, usualType string
}

// curlCalls returns one call for each URL of a command.
func curlCalls(arguments []string) ([]call, error) {
	options := pflag.NewFlagSet("curl", pflag.ContinueOnError)
	options.SetOutput(io.Discard)
	for option := range strings.FieldsSeq(curlRead + " " + curlNamed + " " + curlQuiet) {
		name, letter, _ := strings.Cut(strings.TrimSuffix(option, "="), ":")
		options.StringP(name, letter, "", "")
		if !strings.HasSuffix(option, "=") {
			options.String("no-"+name, "", "")
			options.Lookup(name).NoOptDefVal, options.Lookup("no-"+name).NoOptDefVal = "on", "on"
		}
	}
	var c curl
	err := options.ParseAll(arguments, func(f *pflag.Flag, value string) error { return c.take(f.Name, value) })
	if other, is := errors.AsType[*pflag.NotExistError](err); is {
		return nil, fmt.Errorf("the option %s of curl is not read; leave it out", printable(other.GetSpecifiedName()))
	} else if err != nil {
		return nil, err
	}
	if c.urls = append(c.urls, options.Args()...); len(c.urls) == 0 || len(c.urls) > 100 {
		return nil, fmt.Errorf("curl has %d URLs; it needs from 1 to 100", len(c.urls))
	}
	c.finishBody()
	var calls []call
	for _, address := range c.urls {
		one := c.call
		one.headers, one.remarks = slices.Clone(c.headers), slices.Clone(c.remarks)
		if err := one.setCurlURL(cmp.Or(c.method, c.usualMethod, http.MethodGet), address, c.query); err != nil {
			return nil, err
		}
		calls = append(calls, one)
	}
	return calls, nil
}

func (c *curl) take(option, value string) error {
	setHeader := func(name, value string) {
		c.addHeader(header{name: name, value: value, secret: strings.Contains(value, unknown)})
	}
	switch option {
	case "request":
		c.method = value
	case "url":
		c.urls = append(c.urls, value)
	case "get":
		c.dataInQuery = true
	case "head":
		c.usualMethod = http.MethodHead
	case "header":
		name, value, has := strings.Cut(value, ":")
		if empty, is := strings.CutSuffix(name, ";"); is && !has {
			setHeader(empty, "")
		} else if !has {
			return errors.New("a header has no colon; write -H 'Name: value'")
		} else if strings.TrimSpace(value) != "" { // without one, curl leaves the header out
			setHeader(name, value)
		}
	case "user", "oauth2-bearer":
		setHeader("Authorization", unknown)
	case "cookie":
		setHeader("Cookie", unknown)
	case "user-agent", "referer":
		setHeader(http.CanonicalHeaderKey(option), value)
	case "range":
		setHeader("Range", "bytes="+value)
	case "form", "form-string":
		return c.takePart(option, value)
	case "data", "data-ascii", "data-raw", "data-binary", "data-urlencode", "json", "url-query", "upload-file":
		return c.takeData(option, value)
	default:
		if slices.ContainsFunc(strings.Fields(curlNamed), func(o string) bool { return o[:strings.IndexAny(o+"=", ":=")] == option }) {
			c.remark(optionsIgnored, "--"+option)
		}
	}
	return nil
}

func (c *curl) takeData(option, value string) (err error) {
	switch file, inFile := strings.CutPrefix(value, "@"); {
	case option == "upload-file":
		c.usualMethod = http.MethodPut
		c.body, err = c.readFile(value)
		return err
	case option == "data-urlencode" || option == "url-query":
		cut := strings.IndexByte(value, '=') + 1
		name, content := value[:cut], value[cut:]
		if before, file, has := strings.Cut(value, "@"); has && cut == 0 {
			name = before + "="
			content, err = c.readFile(file)
		}
		value = strings.TrimPrefix(name, "=") + strings.ReplaceAll(url.QueryEscape(content), "%00", unknown)
	case inFile && option != "data-raw":
		if value, err = c.readFile(file); option == "data" || option == "data-ascii" {
			value = strings.NewReplacer("\r", "", "\n", "").Replace(value)
		}
		c.data = append(c.data, value)
		c.setType(option)
		return err
	}
	if option == "url-query" {
		c.query = append(c.query, value)
		return err
	}
	c.secretBody = c.secretBody || strings.Contains(value, unknown)
	c.data = append(c.data, value)
	c.setType(option)
	return err
}

func (c *curl) setType(option string) {
	if c.usualType = formType; option == "json" {
		c.usualType = "application/json"
	}
}

func (c *curl) takePart(option, text string) (err error) {
	c.secretBody = c.secretBody || strings.Contains(text, unknown)
	var p formPart
	p.name, p.value, _ = strings.Cut(text, "=")
	if option == "form" {
		var name string
		p.value, name, _ = strings.Cut(p.value, ";filename=")
		name, kind, _ := strings.Cut(name, ";type=")
		p.value, p.kind, _ = strings.Cut(p.value, ";type=")
		p.kind = cmp.Or(p.kind, kind)
		switch file := strings.Trim(p.value[min(1, len(p.value)):], `"`); {
		case strings.HasPrefix(p.value, "@"):
			p.fileName, p.kind = cmp.Or(name, filepath.Base(file)), cmp.Or(p.kind, "application/octet-stream")
			fallthrough
		case strings.HasPrefix(p.value, "<"):
			p.value, err = c.readFile(file)
		case len(p.value) > 1 && strings.HasPrefix(p.value, `"`) && strings.HasSuffix(p.value, `"`):
			p.value = unescape(p.value[1 : len(p.value)-1])
		}
	}
	c.form = append(c.form, p)
	return err
}

// readFile reads a file as curl would, from the working directory.
func (c *curl) readFile(name string) (string, error) {
	if name == input.Stdin || strings.Contains(name, unknown) {
		c.secretBody = true
		return unknown, nil
	}
	content, err := input.ReadBytes(name, nil, maxBody)
	if c.fileBytes += len(content); c.fileBytes > maxBody {
		return "", fmt.Errorf("the body: %w", input.TooLargeError{Limit: maxBody})
	}
	return string(content), err
}

func (c *curl) finishBody() {
	switch {
	case c.dataInQuery:
		c.query, c.secretBody = append(c.query, c.data...), false
	case c.form != nil:
		c.usualMethod = http.MethodPost
		c.setMultipart(c.form, "")
	case c.usualType == formType:
		c.usualMethod, c.body = http.MethodPost, strings.Join(c.data, "&")
		c.defaultHeader("Content-Type", formType)
	case c.data != nil:
		c.usualMethod, c.body = http.MethodPost, strings.Join(c.data, "")
		c.defaultHeader("Content-Type", c.usualType)
		c.defaultHeader("Accept", c.usualType)
	}
	if c.secretBody {
		c.body = ""
		c.remark(secretBody, "a variable of the shell")
	}
}

func (c *call) setCurlURL(method, address string, query []string) error {
	address, _, _ = strings.Cut(address, "#")
	for _, pair := range query {
		if strings.Contains(address, "?") {
			address += "&" + pair
		} else {
			address += "?" + pair
		}
	}
	scheme, rest, has := strings.Cut(address, "://")
	if !has || strings.ContainsAny(scheme, "/?") {
		scheme, rest = "http", address
	}
	end := strings.IndexAny(rest+"/", "/?")
	if address = scheme + "://" + rest; strings.Contains(rest[:end], unknown) { // "$URL/items"
		address = "/" + strings.TrimPrefix(rest[end:], "/")
	}
	if strings.Contains(address, unknown) {
		c.remark(valuesMadeUp, "a variable of the shell in the URL")
	}
	if strings.ContainsAny(address, "“”‘’") {
		return errors.New("the command has typographic quotes, as word processors make them; write ' or \"")
	}
	headers := c.headers
	c.headers = nil
	if err := c.setTarget(method, strings.ReplaceAll(address, unknown, "1")); err != nil {
		return fmt.Errorf("the command %w", err)
	}
	for _, h := range headers {
		c.addHeader(h)
	}
	return nil
}
