package pipeline

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"github.com/plimsoll/plimsoll/internal/ci"
	"github.com/plimsoll/plimsoll/internal/display/shell"
	"github.com/plimsoll/plimsoll/internal/fault"
	"github.com/plimsoll/plimsoll/internal/input"
	"github.com/plimsoll/plimsoll/internal/kubernetes/image"
	"github.com/plimsoll/plimsoll/internal/lists"
	"github.com/plimsoll/plimsoll/internal/session/subject"
	"github.com/plimsoll/plimsoll/internal/store/savefile"
)

// Options are the flags and arguments of init that only a pipeline has.
type Options struct {
	// Host is the value of --ci, and Output is the file that gets the pipeline, or "-".
	Host, Output string
	// InstallFrom is where the pipeline gets Plimsoll. Commit is the one of this program, and may be empty.
	InstallFrom, Commit string
	// Words are the arguments that are no manifests. Build are those of them that follow "--".
	Words, Build []string
	Kind, Weekly bool
	// Folders, if there are any, are saved as the key ci.paths of the scenario file.
	Folders []string
}

// Validate refuses an unknown host, and flags that don't fit what init is to write.
func (o Options) Validate(c subject.Config) error {
	switch {
	case o.Host != "" && !slices.Contains(ci.Hosts(), o.Host):
		return fault.BadInput(fmt.Errorf("--ci: %q given; allowed: %s", o.Host, strings.Join(ci.Hosts(), ", ")))
	case o.Host == "" || o.Weekly:
		return fault.BadInput(o.refuseReleaseFlags(c))
	}
	return nil
}

// refuseReleaseFlags returns an error if a flag is given that only the pipeline for manifests takes.
func (o Options) refuseReleaseFlags(c subject.Config) error {
	if o.Kind || len(c.Cluster.Allow)+len(o.Folders) > 0 {
		return errors.New("--kind, --allow and --paths are for a pipeline that tests manifests; " +
			"give --ci and the manifests, without --weekly")
	}
	return nil
}

// Write plans a pipeline, and writes it to o.Output or to out. say gets what the user has to know and to do.
func Write(ctx context.Context, o Options, c subject.Config, out io.Writer, say func(string)) (err error) {
	if c.File == "" { // init has left the values of -f among the Compose files
		_, c.File, _ = subject.ChooseDocker("", c.Docker.Files)
	}
	p := &planner{Options: o, Config: c, job: ci.Pipeline{Host: o.Host, From: o.InstallFrom, Version: c.Version}}
	p.job.HasSubmodules = input.Exists(".gitmodules")
	switch {
	case o.Weekly:
		err = fault.BadInput(p.planWeekly())
	case p.testsManifests():
		err = p.planRelease(ctx, say)
	default:
		err = fault.BadInput(p.planRunner())
	}
	if err := cmp.Or(err, fault.BadInput(p.refuseSource())); err != nil {
		return err
	}
	if !image.Released(c.Version) {
		if p.job.Version = o.Commit; o.InstallFrom == "" {
			return fault.BadInput(errors.New("this Plimsoll is no release, so the pipeline could not download it; " +
				"add --install-from with the Git address of your copy, or with a .tar.gz of the program"))
		}
	}
	if err := p.save(out, say); err != nil || o.Weekly {
		return err
	}
	if !p.job.OnRunner() {
		p.sayNotes(say)
	}
	say("\n" + p.job.NextSteps())
	return nil
}

// planWeekly plans the pipeline that verifies, scans and opens a pull request.
func (p *planner) planWeekly() error {
	flags := p.Typed.Only(append([]string{"context"}, subject.PrometheusFlags...)...)
	switch {
	case p.Host == "" || len(p.Words) > 0:
		return errors.New("--weekly needs --ci, and takes no workload and no command")
	case slices.ContainsFunc(flags, func(o shell.Option) bool { return o.Variable != "" }):
		return errors.New("--weekly writes no password and no header into a file; add them there as secrets")
	}
	p.job.Test = ci.Test{Mode: ci.Weekly, Namespace: *p.Cluster.Kubectl.Namespace}
	p.job.Arguments = cmp.Or(shell.Flag("n", p.job.Namespace).String(), " -A") + flags.String()
	return p.Prometheus.Validate()
}

// planRunner plans the job for a service that runs on the runner.
func (p *planner) planRunner() error {
	file := cmp.Or(p.File, subject.DefaultFile)
	if file == "-" || !filepath.IsLocal(file) {
		return fmt.Errorf("a pipeline can't read %s; name a scenario file by its path within the repository", file)
	}
	p.job.Test = ci.Test{Mode: ci.Runner, File: filepath.ToSlash(file)}
	p.job.Build = shellLine(p.Words)
	s, _ := readScenario(file) // the job may get the file later
	p.job.Secrets = s.variables
	return cmp.Or(p.refuseReleaseFlags(p.Config), s.refuseRecordedValues(), p.refuseImageOnRunner())
}

// save writes the pipeline. It overwrites no other file than a pipeline of init.
func (p *planner) save(out io.Writer, say func(string)) error {
	if p.Output != "-" && filepath.IsLocal(p.Output) && !p.Weekly {
		p.job.Inputs = append(p.job.Inputs, filepath.ToSlash(p.Output)) // a change of the pipeline is tested
	}
	if p.Kind && p.job.Build == "" && p.job.Image != "" { // no registry has an image of this commit
		p.job.Build = `docker build --tag "$IMAGE" .`
	}
	text, err := p.job.Text()
	if err != nil {
		return fault.BadInput(err)
	}
	var was []byte
	if info, err := os.Stat(p.Output); err == nil && info.Mode().IsRegular() {
		was, _ = os.ReadFile(p.Output) // Create refuses a file that can't be read
	}
	switch {
	case p.Output == "-":
		_, err = io.WriteString(out, text)
	case !strings.Contains(string(was), ci.Header):
		err = savefile.Create(p.Output, []byte(text))
	case string(was) != text:
		err = replace(p.Output, was, []byte(text), say)
	}
	if err != nil || len(p.Folders) == 0 {
		return err
	}
	return subject.Files{Warn: func(string) {}, Lenient: true}.SavePaths(p.job.File, p.Folders)
}

// replace overwrites the earlier pipeline at path, whose text was may have the user's edits. Unless Git has that text,
// a copy of it is kept.
func replace(path string, was, text []byte, say func(string)) error {
	if changes, err := git("status", "--porcelain", "--ignored", "--", path); changes != "" || err != nil {
		if err := savefile.Replace(path+".old", was); err != nil {
			return err
		}
		say("Git does not have the earlier pipeline, so it is kept as " + path + ".old")
	}
	say("The pipeline is written anew, without any edits of yours.")
	return savefile.Replace(path, text)
}

var imageVariable = regexp.MustCompile(`\$IMAGE\b|\$\{IMAGE\}`)

// shellLine returns the words as a command for a shell, which expands $IMAGE in them. A single word is a whole command.
func shellLine(words []string) string {
	if len(words) == 1 {
		return words[0]
	}
	return strings.Join(lists.Map(words, func(word string) string {
		if !imageVariable.MatchString(word) {
			return shell.Word(word)
		}
		quoted := imageVariable.ReplaceAllLiteralString(shell.Quote(word), `'"$IMAGE"'`)
		return strings.TrimSuffix(strings.TrimPrefix(quoted, "''"), "''")
	}), " ")
}
