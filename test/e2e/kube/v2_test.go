package kube

import (
	"cmp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/plimsoll/plimsoll/scenarios"
	"github.com/plimsoll/plimsoll/test/kube"
	"github.com/plimsoll/plimsoll/test/support/tier"
	"github.com/plimsoll/plimsoll/trial"
)

// The tests of `make e2e-v2`: the workload runs on the node with systemd and cgroup v2. That node may be emulated, so rates are low
// and SLOs loose.

// v2Site has one replica of the victim on that node. changes are pairs of old and new text of its manifest.
func v2Site(t *testing.T, args string, changes ...string) site {
	t.Helper()
	tier.Proof(t, "make e2e-v2")
	t.Parallel() // make e2e-v2 runs two at a time, one for each processor of the node
	node := shared.Start(t).VM
	if node == "" {
		t.Fatal("the cluster has no node with systemd and cgroup v2; `make cluster VM=1` starts one that has")
	}
	changes = append(changes, "replicas: 2", "replicas: 1", "periodSeconds: 1", "periodSeconds: 2, timeoutSeconds: 5",
		"containers: [", "nodeSelector: {kubernetes.io/hostname: "+node+"}, volumes: [{name: data, emptyDir: {}}], containers: [",
		"name: app,", "name: app, volumeMounts: [{name: data, mountPath: /data}],")
	s := newUnreadySite(t, "deploy/web", strings.NewReplacer(changes...).Replace(workloadOf("Deployment", args))+withService)
	s.loadPlimsoll(t)
	grantReader(t, s.Clients, s.ns, true)
	s.Kubectl(t, "-n", s.ns, "rollout", "status", s.object, "--timeout=5m")
	return s
}

// v2File judges for half a minute, unless f says how long.
func v2File(f file) file {
	f.Startup, f.Warmup, f.For, f.Time = 3*time.Minute, 5*time.Second, cmp.Or(f.For, 30*time.Second), time.Hour
	f.SLOs = "[p90 < 2s, errors < 1%]"
	return f
}

// asUser runs a command on a copy, with the load from a Job. The counters come from the sidecar and from nowhere else, unless args say so.
func (s site) asUser(t *testing.T, command string, args ...string) (code int, printed string) {
	t.Helper()
	code, printed = s.run(t, slices.Concat([]string{command, s.object, "-f", "scenarios.yaml", "--yes",
		"--load-from", "job", "--metrics", "sidecar", "--image", kube.PlimsollImage}, args)...)
	t.Logf("%s ended with %d and printed:\n%s", command, code, printed)
	return code, printed
}

// runc has systemd round a quota up to the next 10m. That is no reason to doubt a trial.
func TestV2CheckOfARoundedQuota(t *testing.T) {
	s := v2Site(t, "", `cpu: "1"`, "cpu: 725m")
	counters := s.Kubectl(t, "get", "--raw", "/api/v1/nodes/"+s.VM+"/proxy/metrics/cadvisor")
	if !slices.ContainsFunc(strings.Split(counters, "\n"), func(row string) bool {
		return strings.HasPrefix(row, `container_spec_cpu_quota{container="app"`) && strings.Contains(row, s.ns) &&
			strings.Contains(row, `id="/kubepods.slice/`) && strings.HasSuffix(row, "} 73000")
	}) {
		t.Fatalf("no cgroup of systemd has a quota of 730m: the node is not like theirs\n%s", counters)
	}
	s.write(t, v2File(file{Trials: 1}))
	code, printed := s.asUser(t, "check")
	if code != 0 || !strings.Contains(printed, "The limits hold") {
		t.Fatalf("code %d, want 0 and limits that hold", code)
	}
	if c := s.report(t, printed).Trials[0].Observation.Containers[0]; c.CPULimit != 730 || c.Refaults == nil {
		t.Errorf("want a quota of 730m, and refaults: %+v", c)
	}
}

// On cgroup v2 a child that runs out of memory takes the whole container with it, and the counter of kills too. One child fits,
// so the rehearsal passes.
func TestV2OutOfMemory(t *testing.T) {
	s := v2Site(t, "")
	f := v2File(file{Trials: 1, Start: "current", Rate: 3, Hit: "/child?mib=60"})
	f.SLOs, f.For = "[errors < 99%]", time.Minute // slow replies come before the kill, and must not end the trial
	s.write(t, f)
	_, printed := s.asUser(t, "tune")
	r := s.report(t, printed)
	if !killed(r, "app", trial.OOMKill) || r.Trials[0].Verdict.Mode != trial.OOM {
		t.Errorf("want an OOM kill of app: %s", brief(r))
	}
}

// Its file does not fit into its limit, so it reads about 2000 pages a second again. It is never killed, and meets the SLOs.
func TestV2Thrashing(t *testing.T) { thrashing(t, 0, "sidecar") }

// In a minute the kubelet has three samples.
func TestV2ThrashingByKubelet(t *testing.T) { thrashing(t, 62*time.Second, "reader") }

func thrashing(t *testing.T, judged time.Duration, source string) {
	s := v2Site(t, "-map=/data/index, -write-mib=100", "memory: 128Mi", "memory: 40Mi")
	s.write(t, v2File(file{Trials: 1, Start: "current", Rate: 20, For: judged}))
	_, printed := s.asUser(t, "tune", "--metrics", source)
	r := s.report(t, printed)
	if len(r.Trials) == 0 || r.Trials[0].Verdict.Mode != trial.Thrashing {
		t.Errorf("want thrashing: %s", brief(r))
	}
}

// At 305m and 30 ms a hit, a Pod serves no more than 10 hits/s: the search has to find a rate that fails.
func TestV2Capacity(t *testing.T) {
	s := v2Site(t, "", `cpu: "1"`, "cpu: 305m")
	s.write(t, v2File(file{Trials: 1, Rate: 6, Hit: "/?burn=30ms"}))
	code, printed := s.asUser(t, "capacity", "--max-rate", "20/s")
	if code != 0 || strings.Contains(printed, "at least") {
		t.Errorf("code %d, want 0 and a capacity below the highest rate", code)
	}
}

// A search ends with confirmed values that people would write.
func TestV2Tune(t *testing.T) {
	s := v2Site(t, "-start-mib=40")
	s.write(t, v2File(file{Trials: 20, Hit: "/?burn=15ms", Tuning: "bounds: {cpu: {min: 150m, max: 1}, memory: {min: 48Mi, max: 128Mi}}"}))
	before := s.snapshot(t)
	code, printed := s.asUser(t, "tune")
	r := s.report(t, printed)
	s.unchanged(t, before, printed)
	if code != 0 || !r.Result.Verified {
		t.Fatalf("code %d, want 0 and a confirmed result: %s", code, brief(r))
	}
	found, _ := r.Result.Settings.Of("app")
	if found.CPULimit%10 != 0 || found.CPURequest%10 != 0 || found.MemoryLimit%scenarios.MiB != 0 || found.MemoryRequest%scenarios.MiB != 0 {
		t.Errorf("%+v: want CPU in steps of 10m, and memory in whole Mi", found)
	}
	// 10 hits/s × 15 ms = 150m, and it keeps 40Mi.
	if found.CPULimit >= 1000 || found.MemoryLimit >= 128*scenarios.MiB {
		t.Errorf("%+v: not below the generous limits", found)
	}
}
