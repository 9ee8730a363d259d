package process

import (
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"net/netip"
	"time"

	"github.com/gorilla/websocket"

	"github.com/plimsoll/plimsoll/internal/process/places"
	"github.com/plimsoll/plimsoll/internal/process/proc"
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
	s, err := connect(inspectorAddress, answerWithin)
	if err != nil {
		return 0, profile, err
	}
	defer s.end(closes)
	const held = `{"expression": "(m => m.heapUsed + m.external)(process.memoryUsage())"}`
	s.call("", "NodeWorker.enable", `{"waitForDebuggerOnStart": false}`)
	s.call("", "HeapProfiler.collectGarbage", "{}")
	sum := s.call("", "Runtime.evaluate", held).Result.Value
	for _, worker := range s.workers {
		// collectGarbage needs the event loop, but an idle worker of a pool blocks in Atomics.wait. The end of a
		// profile collects at once. The first collection may only finish one that had begun, and then keeps garbage.
		for range 2 {
			s.call(worker, "HeapProfiler.startSampling", "{}")
			s.call(worker, "HeapProfiler.stopSampling", "{}")
		}
		sum += s.call(worker, "Runtime.evaluate", held).Result.Value
	}
	err = s.err
	if samples { // a failure here costs only the place
		start := fmt.Sprintf(`{"expression": %q, "includeCommandLineAPI": true}`, places.SampleNode)
		s.call("", "Runtime.evaluate", start)
		profile = s.call("", "HeapProfiler.getSamplingProfile", "{}").Profile
	}
	return scenarios.Bytes(sum), profile, err
}

// closeInspector makes the inspector at this address give up its port, and reports whether an inspector was there.
func closeInspector(address netip.AddrPort) bool {
	s, err := connect(proc.OnLoopback(address), 5*time.Second)
	if err == nil {
		s.end(true)
	}
	return err == nil
}

// end ends the session. If closes is true, the inspector gives up its port.
func (s *session) end(closes bool) {
	if closes {
		s.call("", "Runtime.evaluate", `{"expression": "void setTimeout(() => process._debugEnd())"}`)
	}
	_ = s.connection.Close() // every answer is already read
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

// connect begins a session with the inspector at this address. Each step, and then the session, may take that long.
func connect(address netip.AddrPort, within time.Duration) (*session, error) {
	client := http.Client{Timeout: within, Transport: &http.Transport{DisableKeepAlives: true}}
	client.CheckRedirect = func(*http.Request, []*http.Request) error { return http.ErrUseLastResponse }
	reply, err := client.Get("http://" + address.String() + "/json/list")
	if err != nil {
		return nil, err
	}
	defer reply.Body.Close()
	var targets [1]struct{ ID string }
	if err := json.NewDecoder(io.LimitReader(reply.Body, longestAnswer)).Decode(&targets); err != nil {
		return nil, err
	}
	dialer := websocket.Dialer{HandshakeTimeout: within}
	connection, _, err := dialer.Dial("ws://"+address.String()+"/"+targets[0].ID, nil)
	if err != nil {
		return nil, err
	}
	connection.SetReadLimit(longestAnswer)
	_ = connection.SetReadDeadline(time.Now().Add(within)) // fails only once it is closed
	return &session{connection: connection, ended: map[string]bool{}}, nil
}
