package compose

import (
	"cmp"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/plimsoll/plimsoll/internal/fault"
)

func TestWhatIsCopied(t *testing.T) {
	// A mount is "real", an "empty" volume, or the copy of an original with the way into it.
	for _, c := range []struct{ mounts, allowed, empty, want string }{
		{"./src ./site.conf theirs", "", "", "./src|. ./site.conf|. theirs|."},
		{"./src:ro ./missing:ro", "", "", "real ./missing|."},
		{"./src/static:ro ./src", "", "", "./src|static ./src|."},
		{".:ro ./src/new", "", "", "./|. ./|src/new"},
		{"./link ./src", "", "", "./src|static ./src|."},
		{"folder:ro own", "", "", "./src|. empty"},
		{"./src theirs folder", "volumes", "", "./src|. real ./src|."}, // no version has written to the folder of a volume
		{"./src ./site.conf", "volumes", "src", "empty real"},
		{". ./src theirs", "", "src theirs ./src", "./|.-src empty empty"},
	} {
		var mounts []string
		for i, m := range strings.Fields(c.mounts) {
			source, mode, _ := strings.Cut(m+":rw", ":")
			mounts = append(mounts, `"`+source+":/"+string(rune('a'+i))+":"+mode[:2]+`"`)
		}
		path := written(t, "compose.yaml", "services: {web: {image: web, volumes: ["+strings.Join(mounts, ",")+"]}}\n"+
			"volumes: {own: {}, theirs: {external: true}, folder: {driver_opts: {type: none, o: bind, device: ./src}}}", "src/static/a", "", "site.conf", "")
		t.Chdir(filepath.Dir(path))
		if err := os.Symlink("src/static", "link"); err != nil {
			t.Skip(err)
		}
		p := read(t, needsOf("web", path))
		originals, err := Isolate(p, strings.Fields(c.allowed), strings.Fields(c.empty))
		var got []string
		for _, v := range p.Services["web"].Volumes {
			if o := originals[v.Source]; o != nil {
				got = append(got, strings.Join(append([]string{o.Name + "|" + cmp.Or(v.Volume.Subpath, ".")}, o.Empty...), "-"))
			} else if v.Type == "bind" || p.Volumes[v.Source].External {
				got = append(got, "real")
			} else {
				got = append(got, "empty")
			}
		}
		if err != nil || strings.Join(got, " ") != c.want {
			t.Errorf("%+v: %v, %v", c, got, err)
		}
	}
}

func TestEmptyNeedsAMount(t *testing.T) {
	if _, err := Isolate(withService(t, `volumes: ["./data:/data"]`), nil, []string{"typo"}); fault.KindOf(err) != fault.Input {
		t.Error(err)
	}
}
