package scenarios

import (
	"slices"
	"strings"
)

// useCommand is the way out for whatever Plimsoll's own load generator does not offer.
const useCommand = "run your own load tool with traffic.command (docs/load.md)"

// Messages for what the load generator does not offer.
const (
	noWebSockets = "Plimsoll does not send WebSocket messages; " + useCommand
	NoStreams    = "Plimsoll does not load streams that never end; " + useCommand
)

// wayOut returns the advice for a word of other load tools, or for a key in the wrong place. It is empty for others.
func wayOut(word string) string {
	switch strings.ToLower(word) {
	case "ws", "wss", "websocket", "websockets", "socketio", "socket.io":
		return noWebSockets
	case "sse", "stream", "streaming", "events":
		return NoStreams
	case "script":
		return "Plimsoll has no scripts; list the requests under steps, or " + useCommand
	case "save", "capture", "extract", "pause", "think", "think_time", "sleep":
		return "the steps of a visit can save values and pause: write {name: NAME, steps: [REQUEST, …]} " +
			"in traffic.hits, and give a step the key save or pause (docs/load.md)"
	}
	return ""
}

// asksForWebSocket reports whether the request has the header that opens a WebSocket.
func (h Hit) asksForWebSocket() bool {
	return slices.ContainsFunc(h.Headers, func(header Variable) bool {
		return strings.EqualFold(header.Name, "Upgrade") && strings.EqualFold(header.Value.Reveal(), "websocket")
	})
}

// Warnings returns what the user should know about the request before it is sent.
func (h Hit) Warnings() []string {
	var all []string
	if text := h.lineEndWarning(); text != "" {
		all = append(all, text)
	}
	if h.asksForWebSocket() {
		all = append(all, "only the handshake is sent: "+noWebSockets)
	}
	return all
}
