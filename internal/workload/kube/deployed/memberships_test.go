package deployed

import (
	"fmt"
	"strings"
	"testing"

	core "k8s.io/api/core/v1"

	"github.com/plimsoll/plimsoll/internal/kubernetes/objects"
)

// settingsWith resolves a Pod. If data is not empty, the Pod also mounts it as a file of a Secret.
func settingsWith(t *testing.T, pod, file string) PodSettings {
	t.Helper()
	if file != "" {
		const mount = ", volumeMounts: [{name: v}] | volumes: [{name: v, secret: {secretName: s}}]"
		pod = strings.TrimPrefix(pod+mount, ", ")
	}
	return sourcesOf(t, fmt.Sprintf("s: {app.conf: %q}, e: {KAFKA_GROUP_ID: a, EUREKA_URI: b}", file)).
		Resolve(workerPod(t, pod))
}

// conductBehind returns the conduct of a Pod behind a Service whose port has this name.
func conductBehind(t *testing.T, port string, p PodSettings) Conduct {
	t.Helper()
	services := fromYAML[[]core.Service](t, "[{spec: {ports: [{name: "+port+"}]}}]")
	return InferConduct(objects.Of(map[string]any{}), p, services)
}

func TestAWebServiceThatJoinsAConsumerGroup(t *testing.T) {
	for _, c := range []struct {
		pod, file string
		joins     bool
	}{
		{env("KAFKA_GROUP_ID=FAKE"), "", true},
		{env("SPRING_KAFKA_CONSUMER_GROUPID=?"), "", true},
		{env("Kafka__Consumer__GroupId=FAKE"), "", true},
		{env("GROUP_ID=FAKE", "BOOTSTRAP_SERVERS=k:9092"), "", true},
		{env("JAVA_OPTS=-Xmx1g -Dspring.kafka.consumer.group-id=FAKE"), "", true},
		{env(`SPRING_APPLICATION_JSON={"spring":{"kafka":{"consumer":{"group-id":"FAKE"}}}}`), "", true},
		{env("PUBSUB_SUBSCRIPTION=FAKE"), "", true},
		{"envFrom: [{secretRef: {name: e}}]", "", true},
		{"args: [--consumer-group, FAKE]", "", true},
		{"args: [--brokers=k:9092, --group=FAKE]", "", true},
		{"", "spring:\n  kafka:\n    consumer:\n      group-id: FAKE\n", true},
		{"", "a: b\n---\nspring.cloud.stream.bindings.in.group: FAKE\n", true},
		{"", "bootstrap.servers=k:9092\ngroup.id=FAKE\n", true},
		{"", "[kafka]\ngroup = \"FAKE\"\n", true},

		{env("KAFKA_BROKERS=k:9092", "KAFKA_TOPIC=out"), "", false},
		{env("GROUP_ID=1000", "AZURE_SUBSCRIPTION_ID=a", "AZURE_RESOURCE_GROUP=b"), "", false},
		{env("KAFKA_GROUP_ID="), "", false},
		{env("KAFKA_GROUP_ID=a", "KAFKA_CONSUMER_ENABLED=false"), "", false},
		{"", "# kafka.group.id=old\nlog=info\n", false},
	} {
		got := conductBehind(t, "http", settingsWith(t, c.pod, c.file)).Consumer
		if (got != "") != c.joins || strings.Contains(got, "FAKE") {
			t.Errorf("%s%s: %q", c.pod, c.file, got)
		}
	}
}

func TestAServiceThatRegistersItself(t *testing.T) {
	const eureka = "eureka:\n  client:\n    serviceUrl:\n      defaultZone: http://FAKE/eureka\n"
	for _, c := range []struct{ pod, file, want string }{
		{env("EUREKA_CLIENT_SERVICEURL_DEFAULTZONE=http://me:FAKE@eureka"), "", "Eureka"},
		{env("JAVA_OPTS=-Dspring.cloud.nacos.discovery.server-addr=FAKE"), "", "Nacos"},
		{env("CONSUL_HTTP_ADDR=FAKE:8500"), "", "Consul"},
		{"envFrom: [{configMapRef: {name: e}}]", "", "Eureka"},
		{"args: ['--dubbo.registry.address=zookeeper://FAKE']", "", "Dubbo's"},
		{"", eureka, "Eureka"},
		{"", eureka + "---\neureka.client.enabled: false\n", "Eureka"},

		{"", eureka + "    registerWithEureka: false\n", ""},
		{env("EUREKA_CLIENT_ENABLED=false"), eureka, ""},
		{env("CONSULTING_URL=http://eureka-shop"), "", ""},
		{"args: [-jar, eureka-client-demo.jar]", "", ""},
	} {
		got := settingsWith(t, c.pod, c.file).Registry()
		if system, _, _ := strings.Cut(got, " "); system != c.want || strings.Contains(got, "FAKE") {
			t.Errorf("%s%s: %q", c.pod, c.file, got)
		}
	}
}

func TestANameAloneConvictsNobody(t *testing.T) {
	redis := ", " + env("REDIS_URL=redis://r")
	for _, c := range []struct {
		pod, port string
		isRefused bool
	}{
		{"command: [php, -S, '0.0.0.0:80', worker.php]" + redis, "http", false},
		{"args: [frankenphp, php-server, --worker, /app/worker.php]" + redis, "http", false},
		{"command: [php, worker.php]", "http", false},
		{"command: [node, scheduler.js]", "http", false},
		{"args: [w]}, {name: consumer, image: shop", "http", false},

		{"command: [php, worker.php]" + redis, "http", true},
		{"command: [php, worker.php]", "metrics", true},
		{"command: [node, scheduler.js]", "health", true},
		{"command: [sh, -c, 'php -S 0:80 index.php & php artisan queue:work']", "http", true},
	} {
		got := conductBehind(t, c.port, settingsWith(t, c.pod, ""))
		if (got.Consumer+got.Scheduler != "") != c.isRefused {
			t.Errorf("%s behind the port %s: %+v", c.pod, c.port, got)
		}
	}
}
