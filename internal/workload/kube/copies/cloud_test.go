package copies

import (
	"fmt"
	"strings"
	"testing"
)

// variable returns the key env of a container with one variable.
func variable(name, value string) string {
	return fmt.Sprintf("env: [{name: %s, value: %q}]", name, value)
}

var backupAccount = `{apiVersion: v1, kind: ServiceAccount, imagePullSecrets: [{name: registry}],
  metadata: {name: backups, namespace: shop, annotations: {eks.amazonaws.com/role-arn: "arn:aws:iam::1:role/a"}}}`

func TestDependenciesWithoutAHostAreShared(t *testing.T) {
	const minio = "env: [{name: S3_ENDPOINT, value: 'http://db:9000'}, {name: S3_BUCKET, value: uploads}, " +
		"{name: AWS_ACCESS_KEY_ID, value: minio}]"
	for _, c := range []struct{ settings, want string }{
		{variable("SQS_QUEUE_NAME", "orders"), "queue/SQS_QUEUE_NAME"},
		{variable("INPUT", "projects/acme/subscriptions/orders"), "queue/INPUT"},
		{"args: [--pubsub-topic, orders]", "queue/pubsub-topic"},
		{variable("BACKUPS", "gs://shop/db"), "bucket/BACKUPS"},
		{variable("MEDIA_BUCKET", "shop"), "bucket/MEDIA_BUCKET"},
		{variable("URL", "vault:secret/data/db#url"), "vault/URL"},
		{variable("DB", "arn:aws:secretsmanager:eu-west-1:1:secret:db"), "vault/DB"},
		{variable("DB", "projects/a/locations/b/clusters/c/instances/d"), "resource/DB"},
		{variable("DB", "jdbc:postgresql:///a?cloudSqlInstance=aa:b-c1:d"), "aa:b-c1:d"},
		{variable("CACHE_SERVICE", "cache"), "cache"},
		{variable("DB_HOST", "alias"), "alias db.production"},
		{"args: [] | serviceAccountName: backups", "identity/serviceaccount-backups"},
		{"args: [--replicaof, cache.production, '6379']", "cache.production"},
		{"volumeMounts: [{name: a}] | volumes: [{name: a, csi: {driver: " + vaultDriver + "}}]", "vault/a"},

		{minio, ""},
		{variable("SQS_QUEUE_NAME", ""), ""},
		{variable("QUEUE_CONNECTION", "database"), ""},
		{variable("OTEL_SERVICE_NAME", "cache"), ""},
		{"args: [--grpc-service-name=cache]", ""},
		{variable("RATE_LIMIT_BUCKET", "100"), ""},
	} {
		r := withDatabase(c.settings)
		r.installed = append(r.installed, backupAccount,
			coreObject("Service", "shop", "alias", "spec: {type: ExternalName, externalName: db.production.}"))
		if got := sharedNames(r.mustOpen(t)); got != c.want {
			t.Errorf("%s: the test shares %q, want %q", c.settings, got, c.want)
		}
	}
}

const vaultDriver = "secrets-store.csi.k8s.io"

func TestThrowawayPodHasNoCloudIdentity(t *testing.T) {
	r := withDatabase("")
	r.installed = append(r.installed, backupAccount)
	r.with[0] = strings.Replace(databaseWith("args: [] | serviceAccountName: backups"), "{metadata: {labels: {app: db}}",
		`{metadata: {labels: {app: db, azure.workload.identity/use: "true"},
  annotations: {iam.amazonaws.com/role: a}}`, 1)
	k := r.mustOpen(t)
	pod, _ := k.throwaways[0].manifest.Template()
	hasMark := pod.Labels["azure.workload.identity/use"] != "" || pod.Annotations["iam.amazonaws.com/role"] != ""
	if hasMark || pod.Spec.ServiceAccountName != "" || len(pod.Spec.ImagePullSecrets) != 1 {
		t.Errorf("the Pod is %+v", pod)
	}
	if shared := k.hosts.Shared(); len(shared) > 0 {
		t.Errorf("the test shares %q", shared)
	}
}

func TestWhatThePodDoesNotNeedStopsNothing(t *testing.T) {
	const volume = " | volumes: [{name: old, secret: {secretName: gone}}]"
	withDatabase("args: []" + volume).mustOpen(t)
	if _, err := withDatabase("volumeMounts: [{name: old, mountPath: /a}]" + volume).open(t); err == nil {
		t.Error("a mounted volume needs its Secret")
	}
	r := withDatabase(fromSecret)
	r.manifests = append(r.manifests, coreObject("Secret", "", "web", "type: Opaque"))
	if k := r.mustOpen(t); len(k.temporary) != 1 || len(k.hosts.Unread) > 0 {
		t.Errorf("an empty Secret gives the copies %q, and leaves %q unread", k.temporaryNames, k.hosts.Unread)
	}
}
