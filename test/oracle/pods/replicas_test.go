package pods

import (
	"fmt"
	"io"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/plimsoll/plimsoll/internal/lists"
	"github.com/plimsoll/plimsoll/test/chart"
	"github.com/plimsoll/plimsoll/test/support/tier"
	"github.com/plimsoll/plimsoll/trial"
)

// chartService is a new service in a chart of "helm create" that has no requests or limits yet.
type chartService struct {
	// service has the peak of all Pods together as its rate.
	service
	path string
	// env are more entries of the container's env, separated by commas.
	env string
	// pause comes before each start of the program, as a large application needs that time to load.
	pause time.Duration
	// least and most are the bounds that the owner has given to the HPA. Its target is the chart's 80%.
	// If most is 0, the chart has no HPA, and least is its number of replicas.
	least, most int
}

func (s chartService) hasHPA() bool { return s.most > 0 }

// The peaks are low enough for all services to run side by side on two cores.
var chartServices = []chartService{
	{service: service{name: "httpbin", rate: 100}, path: "/gzip", least: 2, most: 10},
	{
		service: service{name: "tomcat-g1-17", rate: 200}, path: helloServlet, least: 1, most: 6,
		env: variable("CATALINA_OPTS", "-Xms96m -Xmx96m"), pause: 20 * time.Second,
	},
	{service: service{name: "alertmanager", rate: 120}, path: "/api/v2/status", least: 3, most: 4},
	// Without an HPA, only a trial above the peak can show that the loss of a Pod is survived.
	{service: service{name: "pushgateway", rate: 120}, path: "/metrics", least: 2},
}

// The steps of TestReplicas.
const tuneChart, riseToPeak = "tune-chart", "rise"

// longestAddedTime is how much the trial above the peak may add to tune.
const longestAddedTime = 45 * time.Second

// TestReplicas takes each service from its chart through tune and apply --to, one service at a time. It then installs
// the charts side by side, lets the load rise to the peak under the real HPA, and deletes a Pod.
func TestReplicas(t *testing.T) {
	tier.Proof(t, "make replicas")
	chart.NeedHelm(t)
	t.Cleanup(func() { writeReplicas(t, os.Stdout) })
	start := newProofs(t)
	all := slices.DeleteFunc(slices.Clone(chartServices), func(s chartService) bool { return !chosen(*names, s.name) })
	if len(all) == 0 {
		t.Fatalf("-services: %q is not among those of replicas_test.go", *names)
	}
	for _, s := range all {
		s.loadImage(t, shared.Start(t)) // that would disturb a test later
	}
	name := func(s chartService) string { return s.name }
	t.Run("tuned", func(t *testing.T) {
		together(t, 1, all, name, func(t *testing.T, s chartService) {
			if p := start(t, held{service: s.service}, "chart"); p.due(tuneChart) {
				must(t, os.RemoveAll(s.folder(riseToPeak))) // it was of other values
				s.tuneAndApply(p)
			}
		})
	})
	t.Run("deployed", func(t *testing.T) {
		together(t, *lanes, all, name, func(t *testing.T, s chartService) {
			if p := start(t, held{service: s.service}, "chart"); s.result(t, tuneChart) != nil && p.due(riseToPeak) {
				s.installAndLoad(p)
			}
		})
	})
}

// tuneAndApply commits the owner's chart, and runs the two commands that lead to its values and its HPA.
func (s chartService) tuneAndApply(p *proof) {
	p.emptyNamespace()
	p.loadProgram()
	dir := p.begin(tuneChart)
	s.writeChart(p, dir)
	tuned := p.succeed(dir, p.asDeveloper("tune", "./web", "--path", s.path, "--rate", fmt.Sprintf("%d/s", s.rate),
		"--slo", fmt.Sprintf("p90 < %v", slowReply), "--slo", "errors < 1%",
		"--allow", "unfenced", "--image", p.image, "--load-from", "here")...)
	must(p.t, tuned.readReport(dir))
	if tuned.Result.Peak == nil || tuned.Result.Peak.OwnTarget != s.hasHPA() {
		p.t.Fatalf("the result has no plan that fits the chart; see printed.txt in %s", dir)
	}
	p.shell(dir, p.program+" apply --to ./web; git diff >applied.diff")
	tuned.save(p.t, dir)
}

// writeChart makes the chart as its owner would, and commits it.
func (s chartService) writeChart(p *proof, dir string) {
	t := p.t
	p.shell(dir, "helm create web")
	template := filepath.Join(dir, "web", "templates", "deployment.yaml")
	text, err := os.ReadFile(template)
	must(t, err)
	const ports = "          ports:\n"
	if !strings.Contains(string(text), ports) {
		t.Fatalf("%s has no line %q", template, ports)
	}
	program := fmt.Sprintf(`          command: [sh, -c, "sleep %.0f; exec ./start.sh"]
          workingDir: /test/oracle/services/%s
          env: [{name: PORT, value: "8080"}, {name: ADDRESS, valueFrom: {fieldRef: {fieldPath: status.podIP}}}, %s]
`, s.pause.Seconds(), s.name, s.env)
	must(t, os.WriteFile(template, []byte(strings.Replace(string(text), ports, program+ports, 1)), 0o644))

	image := s.loadImage(t, p.cluster)
	tag := strings.LastIndexByte(image, ':')
	values := filepath.Join(dir, "web", "values.yaml")
	writeKeys(t, values, readKeys(t, values), fmt.Sprintf(`
image: {repository: %q, tag: %q, pullPolicy: IfNotPresent}
serviceAccount: {create: false}
service: {type: ClusterIP, port: 8080}
livenessProbe: {}
readinessProbe: {httpGet: {path: %q, port: http}, periodSeconds: 2, timeoutSeconds: 10}
replicaCount: %[4]d
autoscaling: {enabled: %[6]t, minReplicas: %[4]d, maxReplicas: %[5]d, targetCPUUtilizationPercentage: 80}`,
		image[:tag], image[tag+1:], s.path, s.least, s.most, s.hasHPA()))
	p.shell(dir, "git init -q; git add -A; git -c user.name=test -c user.email=test@example.test commit -qm new")
}

// installAndLoad installs the chart as apply has left it, and sends the rising load.
func (s chartService) installAndLoad(p *proof) {
	p.emptyNamespace()
	dir := p.begin(riseToPeak)
	p.shell(s.folder(tuneChart), "helm install web ./web")
	p.cluster.Kubectl(p.t, "-n", p.namespace, "rollout", "status", "deploy/web", "--timeout=5m")
	r := p.sendRise(s.path, float64(s.rate))
	r.save(p.t, dir)
}

// writeReplicas writes a row for each service with results. It fails the test for each target that a service misses.
func writeReplicas(t *testing.T, w io.Writer) {
	writeHead(w, "service", "peak", "commands, edits by hand", "HPA", "seconds added to tune", "printed Pods",
		"Pods at the peak", "most Pods", "minutes with missed SLOs", "machine's load")
	for _, s := range chartServices {
		tuned, deployed := s.result(t, tuneChart), s.result(t, riseToPeak)
		if tuned == nil {
			continue
		}
		plan := tuned.Result.Peak
		added := timeAbovePeak(tuned.Trials)
		if added > longestAddedTime {
			t.Errorf("%s: the trial above the peak has added %v", s.name, added)
		}
		hpa := "none"
		if plan.OwnTarget {
			hpa = fmt.Sprintf("%d to %d at %d%%", plan.Min, plan.Max, plan.TargetPercent)
		}
		row := []string{
			s.name, fmt.Sprintf("%d/s", s.rate), "2, 0", // tuneAndApply saves no result otherwise
			hpa, fmt.Sprintf("%.0f", added.Seconds()), strconv.Itoa(plan.Pods),
		}
		writeRow(w, append(row, riseCells(t, s.name, plan.Pods, deployed)...)...)
	}
}

// timeAbovePeak returns how long the trials above the peak took.
func timeAbovePeak(trials []trial.Trial) (sum time.Duration) {
	for _, t := range trials {
		if t.Step.Purpose == trial.Scaling {
			sum += t.Elapsed
		}
	}
	return sum
}

// riseCells returns the columns about the deployed service. They are empty if r is nil.
func riseCells(t *testing.T, name string, printedPods int, r *result) []string {
	if r == nil {
		return make([]string, 4)
	}
	rise := r.Rise
	missed := lists.Count(rise.Minutes, minute.missesSLOs)
	if missed > 0 {
		t.Errorf("%s has missed its SLOs in %d of these minutes: %+v", name, missed, rise.Minutes)
	}
	if rise.PodsAtPeak != printedPods && rise.PodsAtPeak != printedPods+1 {
		t.Errorf("%s had %d Pods at the peak, and tune has printed %d", name, rise.PodsAtPeak, printedPods)
	}
	most := slices.Max(lists.Map(rise.Minutes, func(m minute) int { return m.Pods }))
	return []string{
		strconv.Itoa(rise.PodsAtPeak), strconv.Itoa(most), fmt.Sprintf("%d of %d", missed, len(rise.Minutes)),
		fmt.Sprintf("%.1f", r.Load),
	}
}
