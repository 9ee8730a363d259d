package loadgen

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"net/url"
	"slices"
	"strconv"
	"strings"

	"github.com/buger/jsonparser"

	"github.com/plimsoll/plimsoll/scenarios"
)

// received is a complete reply. Its bytes belong to the connection, so nobody may keep them.
type received struct {
	status int
	// found is true if the body has the text of expect.body_contains.
	found    bool
	location []byte
	// headers has a line "name: value" for each header. It may be empty unless the hit saves a header.
	headers []byte
	// body is unpacked, and as long as hitKind.keep, if the hit looks into it. Otherwise it is only the beginning.
	body replyBody
	// redirectedTo is where the redirects that were followed led; nil: there were none.
	redirectedTo *url.URL
}

// verdict is the judgement of one reply.
type verdict struct {
	outcome outcomeIndex
	// why completes "200, but …". It is empty if the status or expect.body_contains explains the outcome.
	why string
	// quoted goes on after why with values from a reply, which are only for a Quote.
	quoted string
	// errorPage is scenarios.LoginPage, scenarios.GraphQLErrors or empty.
	errorPage string
}

// quotingError has the why of a verdict, and what it quotes.
type quotingError struct {
	error
	quoted string
}

// replyChecks are what a hit asks of a reply beyond its status and a text. Most hits have none.
type replyChecks struct {
	forbidden []byte
	fields    []expectedField
	graphQL   bool
	loginPage loginPageCheck
	saves     []saver
	// keep is how many bytes of the body the checks need, and readsHeaders whether they need the headers.
	keep         int
	readsHeaders bool
}

type expectedField struct {
	path jsonPath
	// text is the value as the scenario file has it.
	text  string
	value template
}

// compileChecks must run before the vocabulary learns what the hit itself saves.
func (h *hitKind) compileChecks(hit scenarios.Hit, n *vocabulary) error {
	h.forbidden = []byte(hit.BodyNotContains)
	h.graphQL = hit.IsGraphQL() && !hit.AllowGraphQLErrors
	if hit.ChecksBody() {
		h.keep = longestBody
	}
	for _, expected := range hit.JSON {
		value, err := n.parse(expected.Value)
		if err != nil {
			return fmt.Errorf("expect.json: %w", err)
		}
		h.fields = append(h.fields, expectedField{newJSONPath(expected.Path), expected.Value, value})
	}
	return nil
}

// inspects reports whether judge needs the values of the hit.
func (h *hitKind) inspects() bool { return h.keep > 0 || len(h.saves) > 0 }

// judge decides whether a reply is ok. If it is, judge saves the values that the later steps of v.visit need.
func (h *hitKind) judge(r *received, v values) verdict {
	if !h.expected.has(r.status) {
		return verdict{outcome: outcomeUnexpectedStatus}
	}
	if why := h.loginPage.find(r); why != "" {
		judged := verdict{outcome: outcomeUnexpectedBody, why: why, errorPage: scenarios.LoginPage}
		if r.redirectedTo != nil {
			judged.quoted = " " + r.redirectedTo.Path
		}
		return judged
	}
	if h.graphQL && hasGraphQLErrors(r.body.bytes) {
		return verdict{outcome: outcomeUnexpectedBody, why: "it has GraphQL errors", errorPage: scenarios.GraphQLErrors}
	}
	if !r.found {
		return verdict{outcome: outcomeUnexpectedBody}
	}
	if !h.inspects() {
		return verdict{outcome: outcomeOK}
	}
	err := h.checkBody(r.body, v)
	for i := 0; i < len(h.saves) && err == nil; i++ {
		err = h.saves[i].save(r, v.visit)
	}
	if err != nil {
		quoting, _ := errors.AsType[quotingError](err)
		return verdict{outcome: outcomeUnexpectedBody, why: err.Error(), quoted: quoting.quoted}
	}
	return verdict{outcome: outcomeOK}
}

// checkBody returns an error that completes "200, but …" if the body is not what the file expects.
func (h *hitKind) checkBody(body replyBody, v values) error {
	switch {
	case len(h.forbidden) == 0 && len(h.fields) == 0:
		return nil
	case len(h.forbidden) > 0 && bytes.Contains(body.bytes, h.forbidden):
		return fmt.Errorf("with %q in its body", h.forbidden)
	case (body.coding != "" && len(body.bytes) > 0) || len(body.bytes) >= longestBody:
		return fmt.Errorf("its body can't be checked: it is packed in an unknown way, or over %d MiB", longestBody>>20)
	case len(h.fields) > 0 && !json.Valid(body.bytes):
		return fmt.Errorf("without %s: its body is not JSON", h.fields[0].path.text)
	}
	for _, field := range h.fields {
		if err := field.check(body.bytes, field.value.text(v)); err != nil {
			return err
		}
	}
	return nil
}

func (f expectedField) check(document []byte, want string) error {
	got, kind, err := f.path.find(document)
	switch {
	case err != nil && want == "null":
		return nil
	case err != nil:
		return err
	case got == want || (kind == jsonparser.Number && sameDecimal(got, want)):
		return nil
	}
	err = fmt.Errorf("%s in its JSON is not %q", f.path.text, f.text)
	if want != f.text {
		return quotingError{err, fmt.Sprintf(" (%q)", want)}
	}
	return err
}

// sameDecimal reports whether two texts such as 9.50 and 9.5 are the same number. Two whole numbers have to be equal as
// texts, because a float can't tell long IDs apart.
func sameDecimal(a, b string) bool {
	x, errOfA := strconv.ParseFloat(a, 64)
	y, errOfB := strconv.ParseFloat(b, 64)
	return errOfA == nil && errOfB == nil && x == y && strings.ContainsAny(a+b, ".eE")
}

// hasGraphQLErrors reports whether a reply, or one of a batch of replies, has a list "errors" that is not empty.
func hasGraphQLErrors(body []byte) bool {
	if !bytes.Contains(body, []byte(`"errors"`)) {
		return false
	}
	type result struct{ Errors []json.RawMessage }
	var batch []result
	if json.Unmarshal(body, &batch) != nil {
		batch = make([]result, 1)
		_ = json.Unmarshal(body, &batch[0]) // what is not GraphQL has no errors
	}
	return slices.ContainsFunc(batch, func(r result) bool { return len(r.Errors) > 0 })
}
