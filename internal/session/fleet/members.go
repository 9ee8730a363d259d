package fleet

import (
	"bytes"
	"cmp"
	"context"
	"crypto/sha256"
	"errors"
	"fmt"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"github.com/plimsoll/plimsoll/internal/display/redact"
	"github.com/plimsoll/plimsoll/internal/fault"
	"github.com/plimsoll/plimsoll/internal/input"
	"github.com/plimsoll/plimsoll/internal/kubernetes"
	"github.com/plimsoll/plimsoll/internal/session/evidence"
	"github.com/plimsoll/plimsoll/internal/session/subject"
	"github.com/plimsoll/plimsoll/internal/store/runlog"
	"github.com/plimsoll/plimsoll/internal/workload/kube/deployed"
	"github.com/plimsoll/plimsoll/reports"
	"github.com/plimsoll/plimsoll/scenarios"
)

// member is one workload of a fleet.
type member struct {
	// row is what is known before any trial.
	row  reports.FleetRow
	file scenarios.File
	text []byte
	// plan has the lines of the plan for learned traffic.
	plan []string
	// isSilent: no source shows its requests.
	isSilent  bool
	untouched *evidence.Untouched
	// mistake is what is wrong with its file.
	mistake error
}

const notItsTurn = "its turn has not come"

func (m member) testable() bool  { return m.row.State == reports.FleetWaiting }
func (m member) inCluster() bool { return m.file.Workload.Kind == scenarios.Kubernetes }

// id is an object in a cluster, or else a file.
type id struct{ namespace, kind, name, file string }

func (m member) id() id {
	if m.row.Namespace == "" {
		return id{file: m.row.File}
	}
	return objectID(m.row.Namespace, m.row.Kind, m.row.Name)
}

func objectID(namespace, kind, name string) id {
	return id{namespace: namespace, kind: kind, name: name}
}

func (m *member) refuse(mistake error) {
	m.mistake, m.row.State, m.row.Why = fault.BadInput(mistake), reports.FleetError, redact.New(nil).Text(mistake.Error())
}

// gather finds the members, puts them in order, and gives the report a row for each.
func (r *batch) gather(ctx context.Context) (err error) {
	if err := deployed.CheckSelector(r.Selector); err != nil {
		return err
	}
	if r.members, err = r.readFiles(); err != nil {
		return fault.BadInput(err)
	}
	if len(r.members) == 0 && !r.selects() {
		return fault.BadInput(fmt.Errorf("%s has no scenario file; \"plimsoll init\" writes one. "+
			"It has no manifests either", r.Folder))
	}
	r.Report.Folder, r.Report.Selector = filepath.ToSlash(filepath.Clean(r.Folder)), r.Selector
	server := ""
	if r.selects() || slices.ContainsFunc(r.members, member.inCluster) {
		client, err := r.each.Cluster.Connect(ctx)
		if err != nil {
			return err
		}
		server = client.Server
		if err := r.gatherInCluster(ctx, client); err != nil {
			return err
		}
	} else if err := r.checkHeaders(ctx); err != nil {
		return err
	}
	for i := range r.members {
		m := &r.members[i]
		m.row.Digest = fmt.Sprintf("%x", sha256.Sum256(fmt.Appendf(nil, "%q %q %q %q %v %v%s",
			m.id(), m.text, server, r.each.SLOs, r.each.Cluster.Live, r.check.FailOnTooLarge, r.configOf(*m).GivenFlags().ForHash())))
		if m.file.Job != nil {
			m.row.Digest = fmt.Sprintf("%x", sha256.Sum256(fmt.Append(nil, m.row.Digest, r.each.MaxDuration)))
		}
		r.Report.Rows = append(r.Report.Rows, m.row)
	}
	return nil
}

func (r *batch) gatherInCluster(ctx context.Context, client *kubernetes.Client) error {
	r.nameObjects(client.Namespace)
	if r.selects() {
		if err := r.choose(ctx, client); err != nil {
			return err
		}
	}
	if err := r.checkHeaders(ctx); err != nil {
		return err
	}
	if !r.selects() || r.command != runlog.Tune || r.each.Uncompared {
		r.order(ctx, client)
	} else if err := r.survey(ctx, client); err != nil { // the tests need no survey
		r.Report.Unread = append(r.Report.Unread, "production's values: "+fault.Message(err))
		r.order(ctx, client)
	}
	if !r.learns() {
		return nil
	}
	return r.learnAll(ctx, r.notInBulk(ctx, client))
}

// namespace is where workloads are chosen; empty: everywhere.
func (r *batch) namespace(client *kubernetes.Client) string {
	if r.AllNamespaces {
		return ""
	}
	return client.Namespace
}

// A folder may hold manifests and values too. A file that can't be read is a scenario file if its name or its keys say so.
var (
	scenarioName = regexp.MustCompile(`(?i)(^scenarios|\.plimsoll)\.ya?ml$`)
	workloadKey  = regexp.MustCompile(`(?m)^["']?workload["']?[ \t]*:`)
	loadKey      = regexp.MustCompile(`(?m)^["']?(traffic|scenarios|job)["']?[ \t]*:`)
)

// readFiles returns a member for each scenario file, by path.
func (r *batch) readFiles() (all []member, err error) {
	var paths []string
	if r.Folder == "" {
		paths, err = filepath.Glob("*.y*ml")
	} else {
		paths, err = input.Files([]string{r.Folder}, ".yaml", ".yml")
	}
	files := subject.Files{LookupEnv: r.each.LookupEnv, Warn: func(string) {}, Lenient: true} // its session warns
	for _, path := range paths {
		named := scenarioName.MatchString(filepath.Base(path))
		text, _ := input.ReadText(path, nil, input.MaxScenarioFile) // Read has the same error
		if !named && !bytes.Contains(text, []byte("workload")) {
			continue
		}
		file, _, err := files.Read(path)
		if err == nil || named || workloadKey.Match(text) && loadKey.Match(text) {
			all = append(all, newMember(path, file, text, err))
		}
	}
	return all, err
}

func newMember(path string, file scenarios.File, text []byte, mistake error) member {
	m := member{text: text, row: reports.FleetRow{File: path, Kind: "file", Name: filepath.Base(path), Containers: []reports.FleetContainer{}}}
	if mistake != nil {
		m.refuse(mistake)
		return m
	}
	w := file.Workload
	m.file, m.row.Kind, m.row.Name, m.row.Replicas, m.row.Prices = file, string(w.Kind), w.Name, w.Replicas, file.Tuning.Prices
	m.row.State, m.row.Why = reports.FleetWaiting, notItsTurn
	switch assumed := file.Traffic.Assumed; {
	case w.Kind == scenarios.External:
		m.row.State, m.row.Why = reports.FleetNotTested, "its file names only a URL, whose limits can't be read; \"plimsoll load\" judges its response times"
	case len(assumed) > 0:
		m.row.State, m.row.Why = reports.FleetNotTested, fmt.Sprintf("no real traffic: plimsoll assumed the %s in %s; set the traffic there, and delete \"assumed\"",
			strings.Join(assumed, " and "), path)
	}
	return m
}

// nameObjects gives the members in a cluster the names that a scan has. Two files for one object become one member, with a mistake.
func (r *batch) nameObjects(namespace string) {
	var all []member
	for _, m := range r.members {
		if w := m.file.Workload; m.inCluster() {
			t, err := deployed.ParseTarget(cmp.Or(w.Namespace, namespace), w.Object)
			if err != nil {
				m.refuse(fmt.Errorf("%s: %w", m.row.File, err))
			} else {
				m.row.Namespace, m.row.Kind, m.row.Name = t.Namespace, t.Name, t.Object
			}
		}
		if i := slices.IndexFunc(all, func(other member) bool { return other.id() == m.id() }); i >= 0 {
			all[i].refuse(fmt.Errorf("%s and %s are both for this workload; move one out of the folder", all[i].row.File, m.row.File))
		} else {
			all = append(all, m)
		}
	}
	r.members = all
}

// choose makes the workloads that the selector matches the members. A file with a mistake stays: it may be that of any of them.
func (r *batch) choose(ctx context.Context, client *kubernetes.Client) error {
	r.Report.Namespace = cmp.Or(r.namespace(client), "*")
	targets, err := deployed.Select(ctx, client, r.namespace(client), r.Selector)
	if errors.Is(err, deployed.ErrRolloutsUnseen) && r.Selector == "" { // most who may not list them have none
		err = nil
	}
	if err != nil {
		return err
	}
	if len(targets) == 0 {
		return fault.BadInput(r.noneChosen(client))
	}
	var all []member
	for _, t := range targets {
		m := member{row: reports.FleetRow{Namespace: t.Namespace, Kind: t.Name, Name: t.Object, Containers: []reports.FleetContainer{},
			Prices: scenarios.DefaultPrices(), State: reports.FleetNotTested,
			Why: fmt.Sprintf("no real traffic: it has no scenario file; \"plimsoll init %s%s -o %s\" writes one", t,
				client.Context.Flags(t.Namespace), filepath.Join(r.Folder, t.Object+".plimsoll.yaml"))}}
		if r.command == runlog.Tune && r.each.Yes && !r.each.Cluster.Live {
			m.row.Why += ", and --learn learns its traffic"
		}
		if i := slices.IndexFunc(r.members, func(other member) bool { return other.id() == m.id() }); i >= 0 {
			m = r.members[i]
		}
		all = append(all, m)
	}
	r.members = append(all, slices.DeleteFunc(r.members, func(m member) bool { return m.mistake == nil || m.row.Namespace != "" })...)
	return nil
}

func (r *batch) noneChosen(client *kubernetes.Client) error {
	where, flags := "namespace "+client.Namespace, client.Context.Flags(client.Namespace)
	if r.AllNamespaces {
		where, flags = "any namespace", " -A"+client.Context.Flags("")
	}
	if r.Selector == "" {
		return fmt.Errorf("no Deployment, StatefulSet, DaemonSet or Rollout is in %s", where)
	}
	return fmt.Errorf("no workload in %s has the labels %s; \"kubectl get deploy,sts,ds --show-labels%s\" shows theirs",
		where, r.Selector, flags)
}
