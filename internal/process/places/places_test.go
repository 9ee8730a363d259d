package places

import (
	"encoding/json"
	"maps"
	"reflect"
	"strings"
	"testing"

	"github.com/plimsoll/plimsoll/trial"
)

// byName returns the amounts without their groups.
func byName(a Amounts) map[string]float64 {
	all := map[string]float64{}
	for place, amount := range a {
		all[place.Name] += amount
	}
	return all
}

const histogram = ` num     #instances         #bytes  class name (module)
-------------------------------------------------------
   1:          9000         800000  [B (java.base@17.0.2)
   2:           100           2400  [[Lshop.Session;
   3:           100           1600  shop.App$$Lambda$14/0x0000000800c01a00
Total          9200         804000
`

func TestClassesOfAJVM(t *testing.T) {
	total, classes := OfJVM(strings.NewReader(histogram))
	want := map[string]float64{"byte[]": 800000, "shop.Session[][]": 2400, "shop.App$$Lambda$14": 1600}
	if total == nil || *total != 804000 || !maps.Equal(byName(classes), want) {
		t.Errorf("got %v and %v", total, classes)
	}
	if total, _ := OfJVM(strings.NewReader(histogram[:200])); total != nil {
		t.Errorf("half a histogram has the total %v", *total)
	}
}

const nodeProfile = `{"head": {"children": [{"callFrame": {"url": "node:_http_server"}, "selfSize": 1, "children": [
  {"callFrame": {"functionName": "list", "url": "file:///app/src/server.js", "lineNumber": 30},
   "selfSize": 20, "children": [
    {"callFrame": {"functionName": "secret", "url": "data:text/javascript,secret"}, "selfSize": 300},
    {"callFrame": {"functionName": "createDebug", "url": "/app/node_modules/a/node_modules/@b/debug/common.js"},
     "selfSize": 4000}]}]}]}}`

func TestFunctionsOfNodeJS(t *testing.T) {
	var profile NodeProfile
	if err := json.Unmarshal([]byte(nodeProfile), &profile); err != nil {
		t.Fatal(err)
	}
	functions := Amounts{}
	profile.AddTo(functions, "/app")
	want := map[string]float64{
		"list (src/server.js:31)": 320, "createDebug (@b/debug/common.js), called from src/server.js:31": 4000,
	}
	if !maps.Equal(byName(functions), want) {
		t.Errorf("got %v", functions)
	}
}

const goroutine = `goroutine 7 gp=0xc000 m=nil [chan receive]:
main.subscribe.func1({0x736563726574, 0x6})
	/src/main.go:15 +0x25
created by main.(*shop).subscribe in goroutine 1
	/src/main.go:14 +0x4f

`

func TestCreatorsOfGoroutines(t *testing.T) {
	got := OfGoroutines(strings.NewReader("a line of the log\ncreated by a user\n" + strings.Repeat(goroutine, 3)))
	want := []trial.LeakPlace{{Name: "goroutines that main.(*shop).subscribe (main.go:14) has started", Amount: 7680}}
	if !reflect.DeepEqual(got, want) {
		t.Errorf("got %v", got)
	}
}

func TestGoroutinesThatTheStandardLibraryHasCreated(t *testing.T) {
	const dump = `goroutine 8 gp=0xc000 m=nil [chan receive]:
runtime.gopark(0x0?, 0x0?)
	/go/src/runtime/proc.go:460 +0xce fp=0xc0 sp=0xc0 pc=0x47
example.com/shop/stock.(*Shelf).await(...)
	/src/stock/shelf.go:9
main.reserve.func1()
	/src/main.go:21 +0x25
sync.(*WaitGroup).Go.func1()
	/go/src/sync/waitgroup.go:258 +0x4a
created by sync.(*WaitGroup).Go in goroutine 1
	/go/src/sync/waitgroup.go:238 +0x73

`
	const onlyStandard = `goroutine 9 [select]:
net/http.(*persistConn).writeLoop(0xc000)
	/go/src/net/http/transport.go:2600 +0xe6
created by net/http.(*Transport).dialConn in goroutine 8
	/go/src/net/http/transport.go:1945 +0x17
`
	want := []trial.LeakPlace{
		{Name: "goroutines that run main.reserve.func1 (main.go:21)", Amount: 5120},
		{Name: "goroutines that net/http.(*Transport).dialConn (transport.go:1945) has started", Amount: 2560},
	}
	if got := OfGoroutines(strings.NewReader(dump + dump + onlyStandard)); !reflect.DeepEqual(got, want) {
		t.Errorf("got %v", got)
	}
}

func FuzzReaders(f *testing.F) {
	for _, text := range []string{histogram, nodeProfile, goroutine} {
		f.Add(text)
	}
	f.Fuzz(func(t *testing.T, text string) {
		_, all := OfJVM(strings.NewReader(text))
		var profile NodeProfile
		if all == nil && json.Unmarshal([]byte(text), &profile) == nil {
			all = Amounts{}
			profile.AddTo(all, "/app")
		}
		for _, place := range append(all.largestBeyond(nil), OfGoroutines(strings.NewReader(text))...) {
			if len(place.Name) > longestName {
				t.Errorf("a name has %d bytes", len(place.Name))
			}
		}
	})
}
