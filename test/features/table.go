package features

import "slices"

func refused(part string) Cell  { return Cell{refusal: part} }
func testedBy(test string) Cell { return Cell{testedBy: test} }

var notOffered = Cell{notOffered: true}

// onlyInACluster are the cells of a kind of object.
func onlyInACluster() map[Place]Cell { return map[Place]Cell{Local: notOffered, Docker: notOffered} }

// byFlagInACluster are those of a flag for which a LoadTest has no key.
func byFlagInACluster() map[Place]Cell {
	return map[Place]Cell{Local: notOffered, Docker: notOffered, Operator: notOffered}
}

func table() []Feature { return slices.Concat(requests(), protocols(), workloads(), commands()) }

func requests() []Feature {
	const upload = `hits: [{name: upload, method: POST, path: "/upload?3000000", body: {file: upload.txt}}]`
	const fewUploads = "kind: soak, rate: 3/s, for: 12s"
	uploaded := func() map[string]string { return map[string]string{"upload.txt": incompressible(3_000_000)} }
	tooLarge := refused(`the body of request "upload". Make it smaller, or pass --load-from here`)
	return []Feature{{
		Name: "files", Text: "data files, bodies, templates, and secrets from variables and files",
		traffic: `hits: [
  {name: order, method: PUT, path: "/orders/{{.id}}", body: {file: order.txt}, data: orders.csv},
  {name: secrets, path: /secrets, headers: {X-Variable: {env: ` + SecretName + `}, X-File: {file: key.txt}}}]`,
		files: func() map[string]string {
			return map[string]string{
				"order.txt": "ordered by {{.user}}", "orders.csv": "id,user\n1,user-1\n2,user-2\n",
				"key.txt": "from-a-file\n",
			}
		},
	}, {
		Name: "upload", Text: "an upload of 3 MB",
		traffic: upload, scenario: fewUploads, files: uploaded,
		// A ConfigMap holds 1 MiB.
		cells: map[Place]Cell{Copy: tooLarge, Live: tooLarge, Operator: notOffered},
	}, {
		Name: "upload-from-here", Text: "the same with `--load-from here`", Flags: []string{"--load-from", "here"},
		traffic: upload, scenario: fewUploads, files: uploaded,
		cells: byFlagInACluster(),
	}, {
		// A write is rehearsed twice, and the second setup fails unless the teardown has arrived.
		Name: "sessions", Text: "log-in, cookies, setup and teardown",
		traffic: `users: {count: 2, hits_per_visit: 100000},
  login: {method: POST, path: /login, body: ann, save: [{name: token, json: token}]},
  setup: [{method: POST, path: /setup}], teardown: [{method: POST, path: /clear}],
  hits: [{name: account, path: /account, headers: {Authorization: "Bearer {{.token}}"}},
    {name: visit, path: /visit}, {name: stock, method: POST, path: /stock}]`,
	}, {
		Name: "host", Text: "a host name, redirects, and a spike",
		traffic: `headers: {Host: shop.example}, follow_redirects: true,
  hits: [{name: site, path: /site}, {name: moved, path: /moved}]`,
		scenario: "kind: spike, base: 10/s, peak: 30/s, at: 4s, for: 2s, total: 10s",
	}, {
		Name: "learned", Text: "traffic that is learned from the live Pods",
		cells: map[Place]Cell{
			Local: notOffered, Docker: notOffered, Copy: testedBy("TestANamespaceIsTunedWithoutFiles"),
			Live: notOffered, Operator: notOffered,
		},
	}, {
		Name: "query", Text: "an SLO on a Prometheus query", Flags: []string{"--max-time", "150s"},
		scenario: "kind: soak, rate: 5/s, for: 63s",
		// Without an SLO on the response time, a lag of 1 ms in the load generator would already spoil the trial.
		slo:    "{query: vector(1), below: 2}, p50 < 3s",
		prints: "vector(1)",
		cells:  map[Place]Cell{Operator: refused("has no Prometheus")},
	}}
}

func protocols() []Feature {
	const healthCheck = `hits: [{name: check, method: grpc.health.v1.Health/Check, body: "{}"}]`
	return []Feature{{
		Name: "tls", Text: "your own CA, mutual TLS and HTTP/2", Mode: "tls",
		traffic: `protocol: http/2, hits: [{name: page, path: /http2}],
  tls: {ca_file: pair.pem, cert_file: pair.pem, key_file: pair.pem, server_name: shop.example}`,
		files: func() map[string]string { return map[string]string{"pair.pem": keyPair()} },
	}, {
		Name: "grpc-reflection", Text: "gRPC by reflection", Mode: "grpc-reflection",
		traffic: "protocol: grpc, " + healthCheck,
	}, {
		Name: "grpc-files", Text: "gRPC by .proto files", Mode: "grpc",
		traffic: "protocol: grpc, grpc: {proto_files: [health.proto]}, " + healthCheck,
		files:   func() map[string]string { return map[string]string{"health.proto": healthProto} },
	}, {
		Name: "tool", Text: "your own load tool: `traffic.command`",
		traffic: "$TOOL",
		cells:   map[Place]Cell{Docker: refused("traffic.command")},
	}}
}

func workloads() []Feature {
	return []Feature{{
		Name: "worker", Text: "a queue worker", Mode: "worker", Flags: []string{"--allow", "broker"},
		traffic: `queue: {broker: redis-list, url: "$BROKER/1", name: plimsoll-work, replies: plimsoll-work-replies,
  messages: [{name: work, body: "{{.uuid}}"}]}`,
		cells: map[Place]Cell{Docker: refused("queue"), Live: refused("live workers")},
	}, {
		Name: "containers", Text: "two containers", SecondContainer: true,
		cells: map[Place]Cell{Docker: testedBy("TestCheckOfAllServices")},
	}, {
		Name: "statefulset", Text: "a StatefulSet", Kind: "StatefulSet", Flags: []string{"--allow", "stateful"},
		cells: onlyInACluster(),
	}, {
		Name: "daemonset", Text: "a DaemonSet", Kind: "DaemonSet", cells: onlyInACluster(),
	}, {
		Name: "rollout", Text: "an Argo Rollout", Kind: "Rollout", cells: onlyInACluster(),
	}, {
		Name: "job", Text: "a Job", Mode: "job", Flags: []string{"--allow", "repeat", "--yes"},
		cells: map[Place]Cell{Docker: refused("job"), Live: refused("--live"), Operator: refused("workload")},
	}, {
		Name: "patch", Text: "`workload.copy_patch`",
		workload: "copy_patch: {spec: {containers: [{name: app, env: [{name: PATCHED, value: there}]}]}},",
		traffic:  "hits: [{name: patched, path: /patched}]",
		cells: map[Place]Cell{
			Local: refused("copy_patch"), Docker: refused("copy_patch"), Live: refused("copy_patch"),
		},
	}, {
		Name: "application", Text: "a whole application: `--entry`",
		Flags: []string{"-l", "app", "--entry", "deploy/web"},
		cells: map[Place]Cell{
			Local: refused("is in a cluster"), Docker: testedBy("TestCheckOfAllServices"),
			Copy: testedBy("TestKindApplication"), Live: refused("--live"), Operator: notOffered,
		},
	}}
}

func commands() []Feature {
	const onlyMemory = "qos: keep, limits: [memory], bounds: {memory: {max: 128Mi}}"
	const busy = "hits: [{name: busy, path: /busy}]"
	return []Feature{{
		Name: "tune", Text: "`tune`", Command: "tune",
		tuning: onlyMemory + ", budget: {trials: 2}",
	}, {
		Name: "resume", Text: "`--resume`, pasted from `Next:`", Command: "tune", Flags: []string{"--max-trials", "1"},
		// With room for a stall the limit would stay, and its first trial would leave nothing to resume.
		tuning: onlyMemory + ", pile_up: {stall: 0s}", again: pasteNext, resumes: true,
		cells: map[Place]Cell{Operator: notOffered},
	}, {
		Name: "baseline", Text: "a check against a baseline",
		again: compareWithLatest, prints: "CPU per request", slow: true,
		cells: map[Place]Cell{Operator: testedBy("TestOperatorByTheDocs")},
	}, {
		Name: "folder", Text: "a folder of scenario files", Folder: true, slow: true,
		cells: map[Place]Cell{Operator: notOffered},
	}, {
		Name: "capacity", Text: "`capacity`", Command: "capacity", Flags: []string{"--max-rate", "20/s"}, slow: true,
		traffic: busy,
	}, {
		Name: "envelope", Text: "`envelope`", Command: "envelope", slow: true,
		Flags:   []string{"--cpu", "250m,500m", "--max-replicas", "2", "--max-rate", "20/s"},
		traffic: busy,
		cells:   map[Place]Cell{Docker: refused("envelope"), Live: refused("--live"), Operator: refused("envelope")},
	}, {
		Name: "agents", Text: "`--agents`, `--load-namespace` and `--pod-template`", LoadNamespace: true,
		Flags: []string{"--agents", "2", "--pod-template", "pod.yaml"}, prints: "from 2 Pods",
		files: func() map[string]string { return map[string]string{"pod.yaml": podTemplate} },
		cells: byFlagInACluster(),
	}}
}
