package copies

import (
	"slices"
	"strings"
	"testing"
)

// withServers opens a new version in a namespace that has a database, and a ConfigMap web with these fields.
func withServers(t *testing.T, pod, configMap string) *Copy {
	t.Helper()
	return releaseInShop{manifests: []string{webIn("", pod)}, installed: []string{
		coreObject("ConfigMap", "shop", "web", configMap),
		coreObject("Service", "shop", "orders-db", "spec: {ports: [{port: 5432}]}"),
		coreObject("Service", "shop", "cart", "spec: {ports: [{port: 80}]}"),
	}}.mustOpen(t)
}

const mountsConfigMap = "volumeMounts: [{name: v, mountPath: /c}] | volumes: [{name: v, configMap: {name: web}}]"

func TestEachWayToNameADatabaseIsFound(t *testing.T) {
	for _, c := range []struct {
		pod, configMap string
		isShared       bool
	}{
		{variable("DATABASE", "orders-db"), "", true},
		{variable("DB_URL", "orders-db/orders"), "", true},
		{variable("STORE", "orders-db.shop"), "", true},
		{"args: [--db, orders-db]", "", true},
		{"env: [{name: A, value: other}, {name: URL, value: 'postgres://$(A)/x'}]", "", true},
		{"args: [] | initContainers: [{name: m, image: m, " + variable("PGHOST", "other") + "}]", "", true},
		{"lifecycle: {postStart: {exec: {command: [psql, -h, other]}}}", "", true},
		{"startupProbe: {exec: {command: [pg_isready, -h, other]}}", "", true},
		{mountsConfigMap, `data: {a.yml: "database: orders-db\n"}`, true},
		{mountsConfigMap, "binaryData: {latin1: I/wKaG9zdDogb3RoZXIK}", true},

		{variable("DATABASE", "cart"), "", false},
		{variable("DB_USER", "orders-db"), "", false},
		{variable("DATABASE", ""), "", false},
	} {
		if shared := withServers(t, c.pod, c.configMap).hosts.Shared(); (len(shared) > 0) != c.isShared {
			t.Errorf("%s %s: the test shares %v", c.pod, c.configMap, shared)
		}
	}
}

func TestASettingThatCannotBeReadIsNoProof(t *testing.T) {
	from := func(name, source string) string { return "env: [{name: " + name + ", valueFrom: {" + source + "}}]" }
	const annotation = `fieldRef: {fieldPath: "metadata.annotations['a']"}`
	fromDriver := strings.Replace(mountsConfigMap, "configMap: {name: web}", "csi: {driver: secrets.example.com}", 1)
	for pod, want := range map[string][]string{
		from("A", "fileKeyRef: {volumeName: v, path: a.env, key: A}"): {"variable A"},
		from("DB_HOST", annotation):                                   {"variable DB_HOST"},
		fromDriver:                                                    {"volume v"},

		from("DD_SERVICE", annotation):                           nil,
		from("POD_IP", "fieldRef: {fieldPath: status.podIP}"):    nil,
		from("CPUS", "resourceFieldRef: {resource: limits.cpu}"): nil,
	} {
		if got := withServers(t, pod, "").hosts.Unread; !slices.Equal(got, want) {
			t.Errorf("%s: %q is unread, want %q", pod, got, want)
		}
	}
}
