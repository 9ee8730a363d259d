package kube

import (
	"cmp"
	"path/filepath"
	"strings"
	"testing"

	"github.com/plimsoll/plimsoll/test/kube"
	"github.com/plimsoll/plimsoll/test/support/expect"
	"github.com/plimsoll/plimsoll/test/support/tier"
)

// secretPod has a secret in every place that takes a text. The victim reads no argument after "--".
const secretPod = `
    metadata: {labels: {app: web, key: SECRET}, annotations: {key: SECRET}}
    spec:
      terminationGracePeriodSeconds: 1
      restartPolicy: RESTART
      volumes: [{name: files, secret: {secretName: shop}}]
      initContainers:
        - {name: prepare, image: ` + kube.VictimImage + `, args: [-child-mib=1, --, ARGUMENTS], env: [{name: KEY, value: SECRET}]}
      containers:
        - name: app
          image: ` + kube.VictimImage + `
          args: [FLAGS --, ARGUMENTS, $(FROM_KEY)]
          ports: [{containerPort: 8080}]
          envFrom: [{secretRef: {name: shop}}, {configMapRef: {name: shop}}]
          env:
            - {name: DB_PASSWORD, value: SECRET}
            - {name: PLAIN, value: SECRET}
            - {name: AMQP_URL, value: "amqp://app:SECRET@mq/SECRET"}
            - {name: JAVA_TOOL_OPTIONS, value: -Xmx32m -Dkey=SECRET}
            - {name: NODE_OPTIONS, value: --max-old-space-size=32 --title=SECRET}
            - {name: FROM_KEY, valueFrom: {secretKeyRef: {name: shop, key: KEY}}}
          volumeMounts: [{name: files, mountPath: /files}]
          lifecycle: {preStop: {exec: {command: [/none, ARGUMENTS]}}}
          startupProbe: {httpGet: {path: "/ready?token=SECRET", port: 8080, httpHeaders: [{name: Authorization, value: Bearer SECRET}]}, periodSeconds: 1, failureThreshold: 60}
          livenessProbe: {exec: {command: [/none, ARGUMENTS]}, initialDelaySeconds: 3600}
          resources: {requests: {cpu: 10m}, limits: {cpu: 1, memory: 128Mi}}
`

const secretSources = `
apiVersion: v1
kind: Secret
metadata: {name: shop}
stringData: {KEY: SECRET, QUEUE: SECRET, KAFKA_BROKERS: "SECRET:9092", RUBYOPT: -rSECRET, REDIS_URL: "redis://SECRET"}
---
apiVersion: v1
kind: ConfigMap
metadata: {name: shop}
data: {API_TOKEN: SECRET, DATABASE_URL: "postgres://app:SECRET@db"}
---
apiVersion: v1
kind: Service
metadata: {name: web}
spec: {selector: {app: web}, ports: [{port: 8080}]}
---
`

func TestSecretsOfAPodStayOutOfAllThatARunWrites(t *testing.T) {
	tier.E2E(t)
	for object, manifest := range map[string]string{
		"deploy/web": "apiVersion: apps/v1\nkind: Deployment\nmetadata: {name: web, annotations: {key: SECRET}}\nspec:\n  selector: {matchLabels: {app: web}}\n  template:" +
			strings.NewReplacer("RESTART", "Always", "FLAGS", "").Replace(secretPod),
		"job/web": "apiVersion: batch/v1\nkind: Job\nmetadata: {name: web, annotations: {key: SECRET}}\nspec:\n  suspend: true\n  template:" +
			strings.NewReplacer("RESTART", "Never", "FLAGS", "-last-mib=1,").Replace(secretPod),
	} {
		t.Run(object, func(t *testing.T) {
			sources := secretSources
			if object == "job/web" { // it has never run, so its plan names each host that it shares
				publicHosts := strings.NewReplacer("SECRET:9092", "mq:9092", "redis://SECRET", "redis://:SECRET@db")
				sources = publicHosts.Replace(sources)
			}
			sources, stored := expect.Planted(uint64(cmp.Or(*seed, 1))+1, sources)
			manifest, secrets := expect.Planted(uint64(cmp.Or(*seed, 1)), manifest)
			s := newUnreadySite(t, object, sources+manifest).asEditor(t)
			s.loadPlimsoll(t)
			flags := []string{"tune", object, "-n", s.ns, "--yes", "--max-trials", "1", "--max-time", "1m", "--image", kube.PlimsollImage, "--metrics", "sidecar", "--allow", "repeat"}
			flags = append(flags, "--allow", "host=db,host=mq")
			printed := ""
			if object == "deploy/web" {
				s.awaitReady(t)
				for _, kind := range []string{"sidekiq", "kafka", "redis-list"} {
					_, text := s.run(t, "init", object, "-n", s.ns, "--worker", kind)
					expect.NoSecret(t, s.dir, text, stored...) // a command line that it has to change, it repeats
				}
				s.write(t, file{Trials: 1})
				flags = append(flags, "-f", "scenarios.yaml")
			}
			_, text := s.run(t, flags...)
			if len(s.report(t, text).Trials) == 0 {
				t.Fatalf("no trial ran:\n%s", text)
			}
			for _, format := range []string{"json", "html", "markdown", "yaml"} {
				_, report := s.run(t, "report", filepath.Join("plimsoll-report", "latest"), "-o", format)
				printed += report
			}
			expect.NoSecret(t, s.dir, printed+text, append(secrets, stored...)...)
		})
	}
}
