package main

import (
	"cmp"
	"errors"
	"fmt"
	"regexp"
	"runtime/debug"
	"strings"

	"github.com/plimsoll/plimsoll/internal/ci"
	"github.com/plimsoll/plimsoll/internal/display/shell"
	"github.com/plimsoll/plimsoll/internal/kubernetes/image"
	"github.com/plimsoll/plimsoll/internal/lists"
	"github.com/plimsoll/plimsoll/internal/session"
)

// shellLine quotes words for a shell. A single word is a whole line already.
func shellLine(words []string) string {
	if len(words) == 1 {
		return words[0]
	}
	return strings.Join(lists.Map(words, shell.Word), " ")
}

// initWeekly is the pipeline of --weekly.
func (a *app) initWeekly(host, from string, c session.Config, args []string) ([]byte, error) {
	kubectl, flags := c.Cluster.Kubectl, c.Prometheus.Flags()
	switch {
	case host == "" || len(args) > 0:
		return nil, usage(errors.New("--weekly needs --ci, and takes no workload and no command"))
	case c.Prometheus.URL != "" && flags == "":
		return nil, usage(errors.New("--weekly writes no password and no header into a file; add them there as secrets"))
	case c.Prometheus.Partial:
		flags += " --prometheus-allow-partial"
	}
	scan := ci.Scan{Namespace: *kubectl.Namespace, Flags: shell.Flag("--context", *kubectl.Context) + flags}
	if err := cmp.Or(c.Prometheus.Validate(), scan.Check()); err != nil {
		return nil, usage(err)
	}
	return a.initPipeline(host, from, func(i ci.Install) ([]byte, bool) { return ci.Weekly(host, i, scan) })
}

// initStage returns the pipeline that load-tests each change on the runner.
func (a *app) initStage(o stageOptions, s ci.Service) ([]byte, error) {
	if err := s.Check(); err != nil {
		return nil, usage(err)
	}
	write := func(i ci.Install) ([]byte, bool) { return ci.Stage(o.Host, i, s) }
	text, err := a.initPipeline(o.Host, o.InstallFrom, write)
	if err == nil {
		a.sayWhichJobsBlock(o.Host)
	}
	return text, err
}

// sayWhichJobsBlock warns users of GitLab that the stage changes which of their own jobs can block a merge.
func (a *app) sayWhichJobsBlock(host string) {
	if host == "gitlab" {
		a.notice("Merge requests get a pipeline of their own, and only its jobs block a merge. Your jobs without " +
			"\"rules\" or \"only\" join it. Make sure that your other tests run for merge requests too.")
	}
}

// initPipeline is a pipeline's file that installs this version of Plimsoll. from is --install-from.
func (a *app) initPipeline(host, from string, write func(ci.Install) ([]byte, bool)) ([]byte, error) {
	install := ci.Install{From: from, Version: version()}
	if !image.Released(version()) {
		install = ci.Install{From: cmp.Or(from, ci.Repository), Version: cmp.Or(stampedCommit(), commitIn(version()))}
	}
	text, ok := write(install)
	if !ok {
		return nil, usage(fmt.Errorf("--ci: %q given; allowed: %s", host, strings.Join(ci.Stages(), ", ")))
	}
	if install.From != from {
		a.notice(fmt.Sprintf("warning: the stage builds %s of %s, where Plimsoll is not published yet. Before you commit it, "+
			"run this again with --install-from and the Git address of your copy, or a built package.", cmp.Or(install.Version, "the default branch"), install.From))
	}
	return text, nil
}

// stampedCommit is the commit that Go has noted in this program; empty if it has noted none.
func stampedCommit() string {
	if info, ok := debug.ReadBuildInfo(); ok {
		for _, s := range info.Settings {
			if s.Key == "vcs.revision" {
				return s.Value
			}
		}
	}
	return ""
}

// commitIn is the commit at the end of a version that "git describe" or "go install" has made; empty if there is none.
func commitIn(version string) string {
	found := regexp.MustCompile(`(?:^|-g?)([0-9a-f]{7,})(?:[-+]dirty)?$`).FindStringSubmatch(version)
	if found == nil {
		return ""
	}
	return found[1]
}
