package main

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"strings"

	"github.com/spf13/cobra"

	"github.com/plimsoll/plimsoll/internal/ci"
	"github.com/plimsoll/plimsoll/internal/input/recorded"
	"github.com/plimsoll/plimsoll/internal/kubernetes"
	"github.com/plimsoll/plimsoll/internal/session"
	"github.com/plimsoll/plimsoll/internal/session/arguments"
	"github.com/plimsoll/plimsoll/internal/session/cluster"
	"github.com/plimsoll/plimsoll/internal/session/pipeline"
	"github.com/plimsoll/plimsoll/internal/session/release"
	"github.com/plimsoll/plimsoll/internal/session/subject"
	"github.com/plimsoll/plimsoll/internal/store/savefile"
	"github.com/plimsoll/plimsoll/scenarios"
)

func (a *app) initCommand() *cobra.Command {
	var out, worker string
	stage := pipeline.Options{Commit: cmp.Or(stampedCommit(), commitIn(version()))}
	var from recordedOptions
	kubectl := kubernetes.Flags()
	var job bool
	config := session.Config{Cluster: cluster.Config{Kubectl: kubectl}, Version: version()}
	c := &cobra.Command{
		Use:   "init deploy/NAME | MANIFESTS | URL | -- COMMAND [ARGUMENT ...] | --ci github|gitlab [MANIFESTS] [-- BUILD]",
		Short: "Write a scenario file for a workload, a command or a URL",
		Long: `Writes a scenario file to start from, with every choice explained beside it.
Name what to test:

  deploy/NAME   a workload in a cluster, also sts/NAME, ds/NAME and rollout/NAME;
                init reads it and changes nothing
  compose.yaml  services of a Compose file, with --entry or --service;
                or docker://IMAGE for a single image
  -- COMMAND    a service that plimsoll starts on this machine, under limits;
                a server has to listen on the port in $PORT
  URL           a service that runs somewhere; "plimsoll load" sends load to it,
                and its limits can't be changed

With --ci it writes a pipeline that load-tests each pull request, and comments on it.
With MANIFESTS or deploy/NAME, the pipeline tests the release in a cluster, and shows
the diff to commit if the change needs higher values. It repeats the flags of your
"plimsoll check", which the scenario file has. Without manifests, it tests the
local service of scenarios.yaml, or of -f. After -- comes the command that builds it.
With --kind, the pipeline starts its own cluster on the runner, and also tests forks.
The pipeline downloads this release of Plimsoll. If you built
Plimsoll yourself, it needs --install-from, and builds the same commit from there.
With --weekly too, the pipeline is for the repository of your manifests: each week it
verifies the last change, scans the cluster or -n, and opens one pull request.

With --prometheus-url it takes a workload's peak rate of the last two weeks,
and its mix of routes if the metrics have one.

With --from it takes requests, their shares and the rates from access logs or HAR
files, or requests alone from an OpenAPI document or curl commands. It leaves out
writes, actions and health checks, and says what it left out, guessed or changed.
Recorded values go into plimsoll-recorded/, which Git ignores.`,
		Example: `  plimsoll init deploy/web -n shop -o web.yaml
  plimsoll init deploy/worker --worker celery -o worker.yaml
  plimsoll init -o scenarios.yaml -- bin/myservice --listen '127.0.0.1:${PORT}'
  plimsoll init http://127.0.0.1:8080/ -o scenarios.yaml
  plimsoll init --from access.log http://127.0.0.1:8080 -o recorded.yaml
  plimsoll init k8s/ --from openapi.yaml -o web.plimsoll.yaml
  plimsoll init --ci github k8s/ --set-image app=registry.example.com/web --install-from plimsoll.tar.gz -- make push
  plimsoll init --ci github --kind k8s/ --set-image app=web --install-from plimsoll.tar.gz
  plimsoll init --ci github --weekly --install-from plimsoll.tar.gz -o .github/workflows/sizes.yml
  plimsoll init --ci github --install-from plimsoll.tar.gz -o .github/workflows/limits.yml -- make build`,
		Args: func(c *cobra.Command, args []string) error {
			if stage.Host != "" || stage.Weekly || len(from.files) > 0 || c.Flags().Changed("file") {
				return nil
			}
			return cobra.MinimumNArgs(1)(c, args)
		},
		RunE: func(c *cobra.Command, args []string) error {
			if config.Release.Given() && (stage.Weekly || job || config.Docker.Given()) {
				return usage(errors.New("manifests, --set-image and --with do not go with --weekly, --job or Docker"))
			}
			if err := stage.Validate(config); err != nil {
				return err
			}
			config.Typed = a.typed
			stage.Output = out
			stage.Words = args
			stage.Build = afterDash(c)
			if stage.Weekly {
				return pipeline.Write(c.Context(), stage, config, a.Out, a.notice)
			}
			if job {
				if c.ArgsLenAtDash() != 0 || stage.Host != "" || len(from.files) > 0 {
					return usage(errors.New("--job needs -- and a command, without --ci and --from; job/NAME and cronjob/NAME need no flag"))
				}
				return a.writeNew(out, scenarios.InitJobCommand(args, wayBack(out)))
			}
			if err := from.check(c.Flags()); err != nil {
				return err
			}
			if config.Release.Given() && stage.Host == "" {
				config.Release.Purpose = release.ForScenarioFile
				var err error
				if config, err = config.ReadRelease(c.Context(), a.notice); err != nil {
					return err
				}
				if config.Object != "" { // --with alone leaves the workload among the arguments
					args = []string{config.Object}
				}
			}
			namesOne := !config.Docker.Given() && len(args) == 1 && c.ArgsLenAtDash() != 0
			isObject := namesOne && !strings.Contains(args[0], "://") && stage.Host == "" && len(from.files) == 0
			if err := checkHistory(config, isObject); err != nil {
				return err
			}
			if worker != "" {
				return a.initWorker(c.Context(), config, worker, c.ArgsLenAtDash() == 0, args, out)
			}
			if stage.Host != "" {
				return pipeline.Write(c.Context(), stage, config, a.Out, a.notice)
			}
			if len(from.files) > 0 {
				if len(args) == 0 && !config.Docker.Given() {
					return usage(errors.New("--from needs a target, because the recorded host may be production; " +
						"add a URL, deploy/NAME, manifests, or -- and a command"))
				}
				return a.initRecorded(from, out, args, func() ([]byte, error) {
					return a.initText(c.Context(), config, c.ArgsLenAtDash() == 0, args, out, func(path string) string { return path }) // its hit is replaced
				})
			}
			text, err := a.initText(c.Context(), config, c.ArgsLenAtDash() == 0, args, out, func(path string) string {
				path, note := recorded.WithoutSecrets(path, from.NotSecret)
				if note != "" {
					a.notice(note)
				}
				return path
			})
			if err != nil {
				return err
			}
			return a.writeNew(out, text)
		},
	}
	c.Flags().StringVar(&stage.Host, "ci", "",
		"instead of a scenario file, write a CI pipeline for this `host`: "+strings.Join(ci.Hosts(), ", "))
	c.Flags().StringVar(&stage.InstallFrom, "install-from", "", "with --ci: the pipeline gets Plimsoll from this "+
		"Git `address`, or from a .tar.gz (a URL, or a path in your repository)")
	c.Flags().StringVar(&config.Cluster.Image, "image", "", "with --ci for a cluster: Plimsoll's own `image`")
	c.Flags().StringSliceVar(&config.Cluster.Allow, "allow", nil,
		"with --ci for a cluster: `risks` that the pipeline accepts, such as host=NAME")
	c.Flags().StringSliceVar(&stage.Folders, "paths", nil,
		"with --ci and manifests: the `folders` of the service in a large repository; the job skips changes of others")
	c.Flags().BoolVar(&stage.Kind, "kind", false,
		"with --ci and manifests: test in a kind cluster on the runner, which needs no kubeconfig and no registry")
	c.Flags().BoolVar(&stage.Weekly, "weekly", false,
		"with --ci: write the pipeline that verifies, scans and opens a pull request every week")
	c.Flags().BoolVar(&job, "job", false, "treat COMMAND as a batch job, which runs to completion and gets no requests")
	from.addFlags(c.Flags())
	c.Flags().StringVarP(&out, "output", "o", "-",
		"`file` to write; only a pipeline of init is overwritten; - is standard output")
	registerHistory(c.Flags(), &config)
	config.Prometheus.Services = kubernetes.Services(kubectl)
	c.Flags().StringVar(&worker, "worker", "", "send messages to a worker of this `kind`: "+strings.Join(scenarios.WorkerKinds(), ", "))
	for _, other := range []string{"ci", "from", "job", "prometheus-url"} {
		c.MarkFlagsMutuallyExclusive("worker", other)
	}
	for _, other := range []string{"from", "job", "rate-query", "request-histogram"} {
		c.MarkFlagsMutuallyExclusive("weekly", other)
	}
	kubectl.AddFlags(c.Flags())
	sameHelp(c.Flags())
	takeDocker(c, &config)
	takeRelease(c, &config)
	a.takeArguments(c, nil, &config, arguments.Init)
	return c
}

// checkHistory refuses the flags of a Prometheus unless the file is for an object alone.
func checkHistory(c session.Config, object bool) error {
	switch {
	case c.Prometheus.URL != "" && !object:
		return usage(errors.New("--prometheus-url is for a workload such as deploy/web, without --from and --ci"))
	case c.Prometheus.URL == "" && c.RateQuery+c.Histogram != "":
		return usage(errors.New("--rate-query or --request-histogram needs --prometheus-url"))
	}
	return c.Prometheus.Validate()
}

// wayBack leads from the folder of a file to this one, as commands run in the folder of theirs; empty if it is the same.
func wayBack(file string) string {
	if way := subject.RelativeTo(file, "."); way != "." {
		return way
	}
	return ""
}

// initText passes the URL, or the path of a probe, through clean.
func (a *app) initText(ctx context.Context, config session.Config, isCommand bool, args []string, out string,
	clean func(string) string) ([]byte, error) {
	switch {
	case isCommand:
		return scenarios.InitCommand(args, wayBack(out)), nil
	case config.Docker.Given():
		return subject.InitDocker(ctx, config, out, 0, a.notice)
	case len(args) == 1 && strings.Contains(args[0], "://"):
		if err := scenarios.CheckURL(args[0]); err != nil {
			return nil, usage(err)
		}
		return scenarios.InitURL(clean(args[0])), nil
	case len(args) == 1 && strings.Contains(args[0], "/"):
		w, g, err := config.Cluster.Describe(ctx, args[0])
		w.With = subject.WithForFile(out, config.Release.With)
		if g.Path = clean(g.Path); err != nil || config.Prometheus.URL == "" {
			return scenarios.InitObject(w, g), err
		}
		text, notes, err := config.Production().GenerateScenarioFile(ctx, w, g)
		for _, note := range notes {
			a.notice(note)
		}
		return text, err
	}
	return nil, usage(fmt.Errorf("init: %q given; allowed: a URL such as http://127.0.0.1:8080, "+
		"an object such as deploy/web, manifests, or -- and a command", strings.Join(args, " ")))
}

// writeNew refuses to overwrite a file; path "-" is standard output.
func (a *app) writeNew(path string, text []byte) error {
	if path == "-" {
		_, err := a.Out.Write(text)
		return err
	}
	return savefile.Create(path, text)
}
