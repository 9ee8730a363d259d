package traffic

import (
	"testing"
	"time"
)

func TestOnlyTheLinesOfAPodAreTaken(t *testing.T) {
	pod := Pod{Address: "10.0.0.2:80", Started: time.Date(2026, 3, 2, 0, 0, 0, 0, time.UTC)}
	const now, earlier = "2026-03-02T10:00:00Z ", "2026-03-01T10:00:00Z "
	for line, want := range map[string]bool{
		now + `"GET / HTTP/1.1" 200 7 "web@kubernetes" "http://10.0.0.2:80" 2ms`:     true,
		now + `"GET / HTTP/1.1" 200 [shop-web-80] [] 10.0.0.2:80 512`:                true,
		now + `{"RequestPath":"/","ServiceAddr":"10.0.0.2:80"}`:                      true,
		now + `{"RequestPath":"/","ServiceAddr":"110.0.0.2:80"}`:                     false,
		now + `{"ClientAddr":"10.0.0.2:8012","ServiceAddr":"10.0.0.3:80"}`:           false,
		now + `"GET /?to=http://10.0.0.2:80 HTTP/1.1" 200 "http://10.0.0.3:80"`:      false,
		earlier + `"GET / HTTP/1.1" 200 7 "old@kubernetes" "http://10.0.0.2:80" 2ms`: false,
	} {
		if pod.hasServed(line) != want {
			t.Errorf("want %v for %s", want, line)
		}
	}
}
