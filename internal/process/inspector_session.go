package process

import (
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"time"

	"github.com/gorilla/websocket"

	"github.com/plimsoll/plimsoll/internal/process/places"
	"github.com/plimsoll/plimsoll/scenarios"
)

// longestAnswer limits what is read from an inspector, in bytes. The longest answer is a heap profile.
const longestAnswer = 8 << 20

// session is a connection to an inspector. After its first error it does nothing.
type session struct {
	connection *websocket.Conn
	calls      int
	// workers are the IDs of the worker threads, which the inspector announces, and ended has those that are gone.
	workers []string
	ended   map[string]bool
	err     error
}

// message is an answer or an event of an inspector.
type message struct {
	ID     int
	Method string
	Params struct{ SessionID, Message string }
	Result result
}

// result is the part of an answer that Plimsoll reads.
type result struct {
	Result  struct{ Value float64 }
	Profile places.NodeProfile
}

// askForLiveData has a session of its own for each reading, because Node.js does not exit while a session is open. If
// closes is true, the inspector gives up its port afterwards. The profile is empty unless samples is true.
func askForLiveData(closes, samples bool) (_ scenarios.Bytes, profile places.NodeProfile, _ error) {
	id, err := inspectedID()
	if err != nil {
		return 0, profile, err
	}
	dialer := websocket.Dialer{HandshakeTimeout: answerWithin}
	connection, _, err := dialer.Dial("ws://"+inspectorAddress+"/"+id, nil)
	if err != nil {
		return 0, profile, err
	}
	defer func() { _ = connection.Close() }() // the answer is already read
	connection.SetReadLimit(longestAnswer)
	_ = connection.SetReadDeadline(time.Now().Add(answerWithin)) // fails only once it is closed
	const held = `{"expression": "(m => m.heapUsed + m.external)(process.memoryUsage())"}`
	s := &session{connection: connection, ended: map[string]bool{}}
	s.call("", "NodeWorker.enable", `{"waitForDebuggerOnStart": false}`)
	s.call("", "HeapProfiler.collectGarbage", "{}")
	sum := s.call("", "Runtime.evaluate", held).Result.Value
	for _, worker := range s.workers {
		// collectGarbage needs the event loop, but an idle worker of a pool blocks in Atomics.wait. The end of a
		// profile collects at once.
		s.call(worker, "HeapProfiler.startSampling", "{}")
		s.call(worker, "HeapProfiler.stopSampling", "{}")
		sum += s.call(worker, "Runtime.evaluate", held).Result.Value
	}
	err = s.err
	if samples { // a failure here costs only the place
		start := fmt.Sprintf(`{"expression": %q, "includeCommandLineAPI": true}`, places.SampleNode)
		s.call("", "Runtime.evaluate", start)
		profile = s.call("", "HeapProfiler.getSamplingProfile", "{}").Profile
	}
	if closes {
		s.call("", "Runtime.evaluate", `{"expression": "void setTimeout(() => process._debugEnd())"}`)
	}
	return scenarios.Bytes(sum), profile, err
}

// call calls a method in a worker thread, or in the main thread if worker is "", and returns its result.
// A worker that has ended gives an empty one.
func (s *session) call(worker, method, parameters string) result {
	s.calls++
	request := fmt.Sprintf(`{"id": %d, "method": %q, "params": %s}`, s.calls, method, parameters)
	if worker != "" {
		request = fmt.Sprintf(`{"id": 0, "method": "NodeWorker.sendMessageToWorker", `+
			`"params": {"sessionId": %q, "message": %q}}`, worker, request)
	}
	if s.err == nil {
		s.err = s.connection.WriteMessage(websocket.TextMessage, []byte(request))
	}
	for s.err == nil && !s.ended[worker] {
		var m message
		switch s.err = s.connection.ReadJSON(&m); m.Method {
		case "NodeWorker.attachedToWorker":
			s.workers = append(s.workers, m.Params.SessionID)
		case "NodeWorker.detachedFromWorker":
			s.ended[m.Params.SessionID] = true
		case "NodeWorker.receivedMessageFromWorker":
			s.err = json.Unmarshal([]byte(m.Params.Message), &m)
		}
		if m.ID == s.calls {
			return m.Result
		}
	}
	return result{}
}

// inspectedID returns the path at which the inspector takes sessions.
func inspectedID() (string, error) {
	client := http.Client{Timeout: answerWithin, Transport: &http.Transport{DisableKeepAlives: true}}
	reply, err := client.Get("http://" + inspectorAddress + "/json/list")
	if err != nil {
		return "", err
	}
	defer reply.Body.Close()
	var targets [1]struct{ ID string }
	err = json.NewDecoder(io.LimitReader(reply.Body, longestAnswer)).Decode(&targets)
	return targets[0].ID, err
}
