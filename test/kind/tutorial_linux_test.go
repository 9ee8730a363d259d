package kind

import (
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"github.com/plimsoll/plimsoll/test/support/built"
)

// redisImage makes the image that the tutorial's database runs. The engine can pull none, so Debian's Redis stands in.
const redisImage = `test/oracle/apps/redis/install.sh
test/oracle/pods/image.sh redis "$0/redis.tar" test/oracle/apps/redis
docker import --change 'ENTRYPOINT ["/test/oracle/apps/redis/start.sh"]' --change 'ENV PATH=/usr/bin' \
  "$0/redis.tar" redis:7`

// TestTutorial types the commands of docs/tutorial-kind.md in a clone of HEAD, and writes their outputs into that page.
func TestTutorial(t *testing.T) {
	p := newProject(t)
	top, err := filepath.Abs("../..")
	if err != nil {
		t.Fatal(err)
	}
	prepare := exec.CommandContext(t.Context(), "sh", "-ec", redisImage, p.dir)
	prepare.Dir = top
	if out, err := prepare.CombinedOutput(); err != nil {
		t.Fatalf("making the image of Redis: %v\n%s", err, out)
	}
	for _, cache := range []string{"GOCACHE", "GOMODCACHE"} { // the engine's network can download nothing
		folder, err := exec.CommandContext(t.Context(), "go", "env", cache).Output()
		if err != nil {
			t.Fatal(err)
		}
		p.env = append(p.env, cache+"="+strings.TrimSpace(string(folder)))
	}
	p.wrap("kind", `if [ "$1" = create ]; then
  "$program" "$@" --image `+nodeImage+` && exec "$program" load docker-image redis:7
  exit 1
fi`)
	t.Cleanup(func() { p.run(0, "kind delete cluster") })
	p.run(0, "git config --global user.name a && git config --global user.email a@example.test")
	page := filepath.Join(top, "docs", "tutorial-kind.md")
	p.run(0, "git clone -q "+top+" plimsoll && cd plimsoll && "+built.Program(t, "test/docs/record")+" "+page)
}
