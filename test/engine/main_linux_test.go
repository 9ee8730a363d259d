package engine

import (
	"bytes"
	"errors"
	"flag"
	"fmt"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"syscall"
	"testing"

	"github.com/moby/moby/client"

	"github.com/plimsoll/plimsoll/internal/store/reportdir"
	"github.com/plimsoll/plimsoll/reports"
	"github.com/plimsoll/plimsoll/test/support/built"
	"github.com/plimsoll/plimsoll/test/support/tier"
)

// engineFolder is set beside an engine of engine.sh. The tests use no other.
var engineFolder = os.Getenv("PLIMSOLL_ENGINE")

func TestMain(m *testing.M) {
	const noEngine = 77
	flag.Parse()
	if engineFolder == "" && tier.RunsIntegration() {
		beside := exec.Command("./engine.sh", os.Args...)
		beside.Stdout, beside.Stderr = os.Stdout, os.Stderr
		if err := beside.Run(); beside.ProcessState == nil {
			panic(err)
		} else if code := beside.ProcessState.ExitCode(); code != noEngine {
			os.Exit(code)
		}
	}
	m.Run()
}

// laptop is an empty folder of the user nobody, beside the engine.
type laptop struct {
	*testing.T
	api    *client.Client
	folder string
}

const nobody = 65534

var setUp sync.Once

func newLaptop(t *testing.T) laptop {
	tier.Integration(t)
	if engineFolder == "" {
		t.Skip("a container engine for the tests needs root on Debian or Ubuntu")
	}
	api, err := client.New(client.FromEnv)
	folder, unmade := os.MkdirTemp(engineFolder, "shop")
	l := laptop{t, api, folder}
	l.must(errors.Join(err, unmade, os.Chown(folder, nobody, nobody)))
	setUp.Do(l.importImage)
	return l
}

func (l laptop) must(err error) {
	l.Helper()
	if err != nil {
		l.Fatal(err)
	}
}

// importImage makes localhost/shop, which holds PostgreSQL, the service of test/kube/orders, and the demo service as its command.
func (l laptop) importImage() {
	root := l.TempDir()
	for _, words := range [][]string{
		{"test/oracle/services/quiet-install.sh", "pg_ctlcluster", "postgresql"},
		{"install", built.Program(l, "cmd/plimsoll"), engineFolder + "/plimsoll"},
		{"install", built.Program(l, "demo"), root + "/demo"},
		{"install", built.Program(l, "test/kube/orders"), root + "/orders"},
		{"test/kube/postgres.sh", root},
	} {
		step := exec.Command(words[0], words[1:]...)
		step.Dir = "../.."
		if out, err := step.CombinedOutput(); err != nil {
			l.Fatalf("%v: %v\n%s", words, err, out)
		}
	}
	files, err := exec.Command("tar", "-C", root, "-cf", "-", ".").Output()
	l.must(err)
	progress, err := l.api.ImageImport(l.Context(), client.ImageImportSource{Source: bytes.NewReader(files), SourceName: "-"}, "localhost/shop",
		client.ImageImportOptions{Changes: []string{`CMD ["/demo", "-host", "0.0.0.0"]`, "EXPOSE 8080", "USER 999:999", "ENV PORT=8080", "ENV PATH=/usr/bin:/bin"}})
	l.must(err)
	_, err = io.Copy(io.Discard, progress)
	l.must(errors.Join(err, progress.Close()))
}

func (l laptop) write(name, text string) {
	l.must(os.WriteFile(filepath.Join(l.folder, name), []byte(text), 0o644))
}

func (l laptop) command(line string) *exec.Cmd {
	c := exec.CommandContext(l.Context(), engineFolder+"/plimsoll", strings.Fields(line)...)
	c.Dir, c.Env = l.folder, []string{"HOME=" + l.folder, "DOCKER_HOST=" + os.Getenv("DOCKER_HOST")}
	c.SysProcAttr = &syscall.SysProcAttr{Credential: &syscall.Credential{Uid: nobody, Gid: nobody}}
	return c
}

// run expects the exit code, and each text in the output.
func (l laptop) run(line string, code int, texts ...string) string {
	l.Helper()
	c := l.command(line)
	out, _ := c.CombinedOutput()
	l.Logf("plimsoll %s\n%s", line, out)
	flat := strings.Join(strings.Fields(string(out)), " ")
	if missing := slices.DeleteFunc(texts, func(text string) bool { return strings.Contains(flat, text) }); c.ProcessState.ExitCode() != code || len(missing) > 0 {
		l.Fatalf("exit code %d, want %d; missing: %q", c.ProcessState.ExitCode(), code, missing)
	}
	return string(out)
}

func (l laptop) report() reports.Run {
	r, err := reportdir.ReadReport(filepath.Join(l.folder, "plimsoll-report", "report.json"))
	l.must(err)
	return r
}

// contents lists all that the engine holds.
func (l laptop) contents() (all []string) {
	containers, a := l.api.ContainerList(l.Context(), client.ContainerListOptions{All: true})
	volumes, b := l.api.VolumeList(l.Context(), client.VolumeListOptions{})
	networks, c := l.api.NetworkList(l.Context(), client.NetworkListOptions{})
	images, d := l.api.ImageList(l.Context(), client.ImageListOptions{All: true})
	l.must(errors.Join(a, b, c, d))
	for _, x := range containers.Items {
		all = append(all, fmt.Sprint(x.Names, x.ID, x.State))
	}
	for _, x := range volumes.Items {
		all = append(all, x.Name)
	}
	for _, x := range networks.Items {
		all = append(all, x.Name)
	}
	for _, x := range images.Items {
		all = append(all, fmt.Sprint(x.RepoTags, x.ID))
	}
	return slices.Sorted(slices.Values(all))
}

func (l laptop) holds(want []string) {
	l.Helper()
	if got := l.contents(); !slices.Equal(got, want) {
		l.Errorf("the engine holds\n%s\ninstead of\n%s", strings.Join(got, "\n"), strings.Join(want, "\n"))
	}
}
