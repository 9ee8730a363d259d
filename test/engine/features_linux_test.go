package engine

import (
	"bytes"
	"errors"
	"fmt"
	"io"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/moby/moby/client"

	"github.com/plimsoll/plimsoll/test/features"
	"github.com/plimsoll/plimsoll/test/support/built"
	"github.com/plimsoll/plimsoll/test/support/tier"
)

const dockerPicky = `kind: docker, image: localhost/picky, port: 8080, containers: [{name: app, command: [/picky, %s],
  env: {PORT: "8080"}, resources: {limits: {cpu: 500m, memory: 128Mi}}}]`

func (l laptop) importPicky() {
	folder := filepath.Dir(built.Program(l, "test/features/picky"))
	files, err := exec.CommandContext(l.Context(), "tar", "-C", folder, "-cf", "-", "picky").Output()
	l.must(err)
	source := client.ImageImportSource{Source: bytes.NewReader(files), SourceName: "-"}
	progress, err := l.api.ImageImport(l.Context(), source, "localhost/picky", client.ImageImportOptions{})
	l.must(err)
	_, err = io.Copy(io.Discard, progress)
	l.must(errors.Join(err, progress.Close()))
}

// createdSince names what the engine has made since then.
func (l laptop) createdSince(since time.Time) (names string) {
	const format = time.RFC3339Nano
	events := l.api.Events(l.Context(), client.EventsListOptions{
		Since: since.Format(format), Until: time.Now().Format(format), Filters: client.Filters{}.Add("event", "create"),
	})
	for {
		select {
		case e := <-events.Messages:
			names += fmt.Sprintln(e.Type, e.Actor.ID)
		case err := <-events.Err:
			if !errors.Is(err, io.EOF) {
				l.must(err)
			}
			return names
		}
	}
}

func TestFeaturesInDocker(t *testing.T) {
	tier.E2E(t)
	newLaptop(t).importPicky()
	features.Try(t, features.Docker, func(t *testing.T, f features.Feature) features.Outcome {
		l, began := newLaptop(t), time.Now()
		site := features.Site{Workload: fmt.Sprintf(dockerPicky, strings.Join(f.PickyArgs(), ", ")),
			Tool: "command: [/hitter]", Broker: "redis://127.0.0.1"}
		for name, text := range f.Files(site) {
			l.write(name, text)
		}
		o := f.Run(t, func(args ...string) *exec.Cmd { return l.command(strings.Join(args, " ")) })
		o.Created = l.createdSince(began)
		return o
	})
}
