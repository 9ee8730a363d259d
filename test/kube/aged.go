package kube

import (
	"bytes"
	"io"
	"net/http"
	"net/http/httptest"
	"net/http/httputil"
	"net/url"
	"os"
	"path/filepath"
	"regexp"
	"strconv"
	"testing"
	"time"

	"k8s.io/client-go/rest"
	"k8s.io/client-go/tools/clientcmd"
)

var (
	agedPaths = regexp.MustCompile(`/(deployments|pods)(/[^/]+)?$`)
	agedTimes = regexp.MustCompile(`"(?:creationTimestamp|startedAt)": ?"([^"]+)"`)
)

// Aged returns a kubeconfig through which the Deployments, Pods and containers that exist now look older by so much. It stands in for
// waiting: the API server lets nobody set these times. All else passes as it is.
func (c *Cluster) Aged(t *testing.T, by time.Duration) (kubeconfig string) {
	t.Helper()
	must := func(err error) {
		t.Helper()
		if err != nil {
			t.Fatal(err)
		}
	}
	config, err := clientcmd.BuildConfigFromFlags("", c.Kubeconfig)
	must(err)
	config.NextProtos = []string{"http/1.1"} // exec upgrades its connection
	transport, err := rest.TransportFor(config)
	must(err)
	server, err := url.Parse(config.Host)
	must(err)
	now := time.Now()
	ages := func(r *http.Request) bool {
		return r.Method == http.MethodGet && !r.URL.Query().Has("watch") && agedPaths.MatchString(r.URL.Path)
	}
	proxy := httptest.NewServer(&httputil.ReverseProxy{Transport: transport, FlushInterval: -1,
		ErrorHandler: func(w http.ResponseWriter, _ *http.Request, err error) {
			http.Error(w, err.Error(), http.StatusBadGateway)
		},
		Rewrite: func(r *httputil.ProxyRequest) {
			if r.SetURL(server); ages(r.Out) {
				r.Out.Header.Set("Accept", "application/json")
				r.Out.Header.Del("Accept-Encoding")
			}
		},
		ModifyResponse: func(reply *http.Response) error {
			if !ages(reply.Request) {
				return nil
			}
			defer reply.Body.Close()
			text, err := io.ReadAll(reply.Body)
			for _, at := range agedTimes.FindAllSubmatchIndex(text, -1) {
				if then, err := time.Parse(time.RFC3339, string(text[at[2]:at[3]])); err == nil && then.Before(now) {
					copy(text[at[2]:at[3]], then.Add(-by).Format(time.RFC3339))
				}
			}
			reply.Body = io.NopCloser(bytes.NewReader(text))
			reply.Header.Set("Content-Length", strconv.Itoa(len(text)))
			return err
		}})
	t.Cleanup(func() { proxy.CloseClientConnections(); proxy.Close() })
	kubeconfig = filepath.Join(t.TempDir(), "aged.conf")
	must(os.WriteFile(kubeconfig, []byte(`{apiVersion: v1, kind: Config, current-context: aged, contexts: [{name: aged, context: {cluster: aged}}],
  clusters: [{name: aged, cluster: {server: "`+proxy.URL+`"}}]}`), 0o600))
	return kubeconfig
}
