package recorded

import (
	"cmp"
	"encoding/base64"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"mime"
	"net/http"
	"net/url"
	"slices"
	"strconv"
	"strings"

	"github.com/plimsoll/plimsoll/internal/input"
	"github.com/plimsoll/plimsoll/internal/lists"
)

// harEntry is what is needed of an entry (HAR 1.2). Names that begin with _ are those of browsers.
type harEntry struct {
	Started   loose `json:"startedDateTime"`
	FromCache loose `json:"_fromCache"`
	FetchType loose `json:"_fetchType"`
	Request   struct {
		Method   loose     `json:"method"`
		URL      loose     `json:"url"`
		Headers  []harPair `json:"headers"`
		Post     harBody   `json:"postData"`
		BodySize loose     `json:"bodySize"`
	} `json:"request"`
	Response struct {
		Status     loose `json:"status"`
		StatusText loose `json:"statusText"`
		Content    struct {
			Type loose `json:"mimeType"`
			Size loose `json:"size"`
		} `json:"content"`
		BodySize     loose `json:"bodySize"`
		TransferSize loose `json:"_transferSize"`
		FromCache    loose `json:"fromDiskCache"`
	} `json:"response"`
}

type harBody struct {
	Type     loose     `json:"mimeType"`
	Text     loose     `json:"text"`
	Encoding loose     `json:"encoding"`
	Params   []harPair `json:"params"`
}

type harPair struct {
	Name     loose `json:"name"`
	Value    loose `json:"value"`
	FileName loose `json:"fileName"`
	Type     loose `json:"contentType"`
}

// loose is any JSON value as text, since the programs that write HAR do not agree on types. null and false are empty.
type loose string

func (l *loose) UnmarshalJSON(text []byte) error {
	if text[0] == '"' {
		if err := input.CheckText(text); err != nil {
			return err
		}
		return json.Unmarshal(text, (*string)(l))
	}
	if *l = loose(text); *l == "null" || *l == "false" {
		*l = ""
	}
	return nil
}

func (l loose) positive() bool {
	n, err := strconv.ParseFloat(string(l), 64)
	return err == nil && n > 0
}

// Clues to the host of the page, the best first.
const (
	pageTitle = iota // Chrome's is the URL
	pageDocument
	pageReferer
	pageFirstData
	pageFirstCall
	pageClues
)

// readHAR holds one entry at a time.
func (t *Traffic) readHAR(r io.Reader) error {
	in, n := newStream(r), 0
	var times clock
	entry := func() error {
		n++
		var e harEntry
		if err := in.Decode(&e); err != nil {
			return fmt.Errorf("entry %d: %w", n, err)
		}
		t.addEntry(&e, &times)
		return nil
	}
	page := func() error {
		var p struct{ Title loose }
		err := in.Decode(&p)
		t.clue(pageTitle, string(p.Title))
		return err
	}
	inLog := func(name string) error {
		switch name {
		case "entries":
			return eachElement(in, entry)
		case "pages":
			return eachElement(in, page)
		}
		return skip(in)
	}
	err := eachValue(in, func() error {
		return eachMember(in, func(name string) error {
			if name != "log" {
				return skip(in)
			}
			return eachMember(in, inLog)
		})
	})
	var notText input.NotTextError
	switch {
	case errors.As(err, &notText):
		return fmt.Errorf("the value before byte %d is %s", in.InputOffset(), notText.Reason)
	case errors.As(err, &input.TooLargeError{}):
		return fmt.Errorf("%w; save the HAR file without the content of replies", err)
	case errors.Is(err, io.ErrUnexpectedEOF):
		return fmt.Errorf("the HAR file is cut off at entry %d; save it again", max(n, 1))
	case err != nil:
		return fmt.Errorf("the HAR file is damaged: %w", err)
	}
	return nil
}

func (t *Traffic) clue(rank int, address string) {
	if t.pages[rank] == "" && strings.HasPrefix(address, "http") && strings.Contains(address, "://") {
		t.pages[rank] = address
	}
}

func (t *Traffic) addEntry(e *harEntry, times *clock) {
	c := call{at: times.read(string(e.Started)), status: readStatus(string(e.Response.Status))}
	if err := c.setTarget(string(e.Request.Method), string(e.Request.URL)); err != nil {
		scheme, _, _ := strings.Cut(string(e.Request.URL), ":")
		t.calls++
		t.remarks.of(notHTTP).add(cmp.Or(scheme[:min(len(scheme), 16)], "no URL"))
		return
	}
	for _, h := range e.Request.Headers {
		switch name := strings.ToLower(string(h.Name)); name {
		case "host":
		case "referer", "user-agent":
			t.clue(pageReferer, string(h.Value))
			c.remark(headersLeftOut, name)
		default:
			c.addHeader(header{name: string(h.Name), value: string(h.Value)})
		}
	}
	c.defaultHeader("Content-Type", string(e.Request.Post.Type))
	if !e.Request.Post.putInto(&c) || c.body == "" && c.writes() && e.Request.BodySize.positive() {
		c.leftOut = bodyMissing
	}
	reply := strings.ToLower(string(e.Response.Content.Type))
	switch {
	case e.neverSent(c.status):
		c.leftOut, c.unsent = cached, true
	case strings.HasPrefix(reply, "text/event-stream") && !c.writes():
		c.leftOut = upgraded
	case c.status == 0:
		c.remark(noStatus, "")
	}
	t.clue(pageFirstCall, c.origin)
	if strings.Contains(reply, "html") && c.status == http.StatusOK && c.method == http.MethodGet && (c.header("accept") == nil || strings.Contains(c.header("accept").value, "html")) {
		t.clue(pageDocument, c.origin)
	}
	if strings.Contains(reply, "json") {
		t.clue(pageFirstData, c.origin)
	}
	t.markMonitor(&c)
	t.add(c)
}

// neverSent knows the marks of Chrome and Safari. Others write only that a reply with content took no bytes.
func (e *harEntry) neverSent(status int) bool {
	r := e.Response
	tookNothing := !r.TransferSize.positive() && (r.TransferSize == "0" || r.BodySize == "0")
	return status != http.StatusNotModified && (e.FromCache != "" || r.FromCache != "" || r.StatusText == "Internal Redirect" ||
		slices.Contains([]loose{"Memory Cache", "Disk Cache", "Service Worker"}, e.FetchType) ||
		status == http.StatusOK && r.Content.Size.positive() && tookNothing && e.Request.Method == http.MethodGet)
}

// putInto sets the body of c, and reports whether the file has all of it.
func (b harBody) putInto(c *call) bool {
	var kind string
	var parameters map[string]string
	if h := c.header("Content-Type"); h != nil {
		kind, parameters, _ = mime.ParseMediaType(h.value) // without a type it is a form
	}
	switch {
	case b.Text != "" && strings.EqualFold(string(b.Encoding), "base64"):
		body, err := base64.RawStdEncoding.DecodeString(strings.TrimRight(string(b.Text), "=\r\n"))
		c.body = string(body)
		return err == nil
	case b.Text != "" || len(b.Params) == 0:
		c.body = string(b.Text)
		// Browsers leave out the content of an uploaded file, or spoil the bytes that are not text.
		return !slices.ContainsFunc(b.Params, func(p harPair) bool { return p.Value == "(binary)" }) &&
			(!strings.Contains(c.body, "\ufffd") || strings.Contains(kind, "json") || strings.HasPrefix(kind, "text/"))
	case strings.HasPrefix(kind, "multipart/"):
		var form []formPart
		for _, p := range b.Params {
			if p.FileName != "" && p.Value == "" || p.Value == "(binary)" {
				return false
			}
			form = append(form, formPart{string(p.Name), string(p.Value), string(p.FileName), string(p.Type)})
		}
		c.setMultipart(form, parameters["boundary"])
		return true
	}
	pairs := lists.Map(b.Params, func(p harPair) string { return escapeOnce(string(p.Name)) + "=" + escapeOnce(string(p.Value)) })
	c.body = strings.Join(pairs, "&")
	c.defaultHeader("Content-Type", formType)
	return true
}

// escapeOnce leaves a text alone that is escaped already, as Chrome writes parameters.
func escapeOnce(text string) string {
	if plain, err := url.QueryUnescape(text); err == nil && strings.Contains(text, "%") && url.QueryEscape(plain) == text {
		return text
	}
	return url.QueryEscape(text)
}
