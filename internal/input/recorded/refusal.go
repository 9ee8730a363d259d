package recorded

import "net/http"

// Refusal returns why a test does not send r, however usual r is: Streams, Writes or IsAction. It returns "" if nothing
// speaks against r. Every source of traffic is held to this rule.
func Refusal(r Request) string {
	switch {
	case r.Status == http.StatusSwitchingProtocols, r.Method == http.MethodConnect:
		return Streams
	case !Reads(r.Method):
		return Writes
	case LooksLikeAction(r.Target):
		return IsAction
	}
	return ""
}

// Reads reports whether a test sends requests with this method unasked. A metric may name no method.
func Reads(method string) bool {
	return method == "" || method == http.MethodGet || method == http.MethodHead
}

// refusalOf returns the remark for a call of a recording that Refusal leaves out, or "" if the call may be sent.
func (t *Traffic) refusalOf(c *call) remark {
	refusal := Refusal(Request{Method: c.meantMethod(), Target: c.target, Status: c.status})
	switch {
	case refusal == Streams:
		return upgraded
	case refusal == IsAction:
		return actsLeftOut
	case refusal == Writes && !t.options.Writes:
		return writesOff
	}
	return ""
}
