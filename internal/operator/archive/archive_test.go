package archive

import (
	"bytes"
	"encoding/json"
	"io"
	"math/rand/v2"
	"net/http"
	"net/http/httptest"
	"path"
	"sync"
	"testing"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	typed "k8s.io/client-go/kubernetes"
	"k8s.io/client-go/rest"

	"github.com/plimsoll/plimsoll/internal/kubernetes"
)

func TestLargeReportTakesSeveralConfigMaps(t *testing.T) {
	var stored sync.Map
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		var m corev1.ConfigMap
		if body, _ := io.ReadAll(r.Body); json.Unmarshal(body, &m) != nil {
			m.Name = path.Base(r.URL.Path)
		} else if stored.Store(m.Name, m); len(m.BinaryData[partKey]) > 1<<20 || len(m.OwnerReferences) != 1 {
			t.Errorf("%s has %d bytes, and the owners %v", m.Name, len(m.BinaryData[partKey]), m.OwnerReferences)
		}
		found, _ := stored.Load(m.Name)
		w.Header().Set("Content-Type", "application/json")
		_ = json.NewEncoder(w).Encode(found)
	}))
	defer server.Close()
	a := Archive{&kubernetes.Client{Typed: typed.NewForConfigOrDie(&rest.Config{Host: server.URL, ContentConfig: rest.ContentConfig{ContentType: "application/json"}})}, "shop"}
	report, random := make([]byte, 3<<20), rand.New(rand.NewPCG(1, 2))
	for i := range report {
		report[i] = byte('0' + random.IntN(64)) // packs to three quarters
	}
	name, err := a.Save(t.Context(), metav1.OwnerReference{Name: "run"}, "job", report)
	if err != nil {
		t.Fatal(err)
	}
	if got, err := a.Load(t.Context(), name); err != nil || !bytes.Equal(got, report) {
		t.Errorf("%d of %d bytes: %v", len(got), len(report), err)
	}
}
