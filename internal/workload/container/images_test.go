package container

import (
	"fmt"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"

	"github.com/compose-spec/compose-go/v2/types"
	"github.com/moby/moby/client"
)

// The engine of test/engine is too old for the containerd image store. This server answers as that store does on an ARM machine that has
// pulled only the variant for amd64.
func TestPlatformChoosesTheVariant(t *testing.T) {
	store := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if strings.Contains(r.FormValue("platform"), "amd64") {
			fmt.Fprint(w, `{"Id": "of the variant", "Architecture": "amd64", "Os": "linux", "Config": {"Cmd": ["mysqld"]}}`)
		} else {
			fmt.Fprint(w, `{"Id": "1", "Config": {}}`)
		}
	}))
	defer store.Close()
	api, err := client.New(client.WithHost("tcp://"+store.Listener.Addr().String()), client.WithAPIVersion("1.49"))
	if err != nil {
		t.Fatal(err)
	}
	for _, platform := range []string{"linux/amd64", "linux/x86_64", "amd64"} {
		db := types.ServiceConfig{Name: "db"}
		db.Image, db.Platform = "mysql", platform
		s, err := (&Engine{api: api, arch: "arm64"}).inspect(t.Context(), &types.Project{Services: types.Services{"db": db}}, "db", func(text string) { t.Error(text) })
		if err != nil || s.program().Command[0] != "mysqld" || s.image.ID != "1" {
			t.Errorf("%s: %v", platform, err)
		}
	}
}
