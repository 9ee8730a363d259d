package scenarios

import (
	"fmt"
	"path"
	"slices"
	"strconv"
	"strings"
)

// NeededServices, as Workload.Services, starts only what the tested services need.
const NeededServices = "needed"

// dockerFields end with the given fields that other kinds have too.
func dockerFields(w *Workload, common ...field) []field {
	texts := func(to *[]string) value { return list(to, 0, func(s *string) value { return scalar(s, text()) }) }
	return append([]field{
		{key: "image", value: scalar(&w.Image, text()), doc: "The image under test. Give either this or `compose`."},
		{key: "compose", value: list(&w.Compose, 1, func(s *string) value { return scalar(s, text()) }),
			doc: "Compose files, relative to the scenario file. A later file overrides an earlier one."},
		{key: "services", value: scalar(&w.Services, choice(NeededServices, "all")),
			doc: "[Which other Compose services start](docker.md#which-services-start). Default: all."},
		{key: "with", value: texts(&w.With), doc: "Compose services that start too."},
		{key: "without", value: texts(&w.Without), doc: "Compose services that do not start."},
		{key: "empty", value: texts(&w.Empty), doc: "Mounted folders or external volumes that start empty, instead of as a copy."},
		hostsField(w),
		must(field{key: "port", value: scalar(&w.Port, whole(1, 65535)), doc: "The port on which the first container listens for requests."}),
	}, common...)
}

func dockerContainer(c *Container) []field {
	return append([]field{
		must(field{key: "name", value: scalar(&c.Name, name()), doc: "Name of the Compose service, or any name for an image."}),
		{key: "command", value: list(&c.Command, 1, func(s *string) value { return scalar(s, anyText()) }),
			doc: "With `image`: program and arguments, instead of the image's own command."},
		{key: "env", value: variables(&c.Env, environmentNames), doc: "With `image`: extra environment variables."},
	}, clusterContainer(c)[1:]...)
}

func (r *reader) finishDocker(d *draft) {
	w := &d.Workload
	switch {
	case !r.sound(&w.Image, &w.Compose):
	case (w.Image == "") == (len(w.Compose) == 0):
		r.problem(r.at(&w.Image, w), "give either image or compose")
	case w.Image != "" && len(w.Containers) > 1:
		r.problem(r.at(&w.Containers), "%d containers; an image has exactly one, and a Compose file may have more", len(w.Containers))
	}
	for _, paths := range [][]string{w.Compose, w.Empty} {
		for i := range paths {
			paths[i] = r.env.path(paths[i])
		}
	}
	for i := range w.Containers {
		if c := &w.Containers[i]; len(w.Compose) > 0 && len(c.Command)+len(c.Env) > 0 {
			r.problem(r.at(&c.Command, &c.Env), "a Compose service gets its command and variables from its files; add an override file to workload.compose")
		}
	}
	if len(w.Containers) > 0 {
		w.Name = w.Containers[0].Name
	}
	if w.Readiness.LivenessFailures > 0 {
		r.problem(r.at(&w.Readiness.LivenessFailures), "containers get no liveness probe; remove this")
	}
	if len(d.Traffic.Command) > 0 {
		r.problem(r.at(&d.Traffic.Command), "the load runs inside the engine, where this command is missing; write traffic.hits")
	}
}

// SecretsOfProgram are the passwords and tokens that the names of its flags and variables give away.
func SecretsOfProgram(command []string, env map[string]string) []string {
	found := secretsInCommand(command)
	for name, value := range env {
		found = append(found, secretsInVariables([]Variable{NewHeader(name, value)})...)
	}
	return found
}

// NameOfImage is "web" for registry.example.com/shop/web:dev.
func NameOfImage(image string) string {
	name, _, _ := strings.Cut(image, "@")
	name, _, _ = strings.Cut(path.Base(name), ":")
	return labelFor([]string{name})
}

// InitDocker writes a commented scenario file for an image, or for services of Compose files.
func InitDocker(w Workload, g Guess) []byte {
	var containers, slos strings.Builder
	for _, c := range w.Containers {
		fmt.Fprintf(&containers, "\n    - name: %s", NameText(c.Name))
		if !c.Tune {
			containers.WriteString("\n      tune: false")
		}
	}
	for _, s := range g.SLOs {
		fmt.Fprintf(&slos, "\n  - %s", strconv.Quote(s))
	}
	source, lists := initImage, ""
	for i, values := range [][]string{w.Compose, w.With, w.Without, w.Empty} {
		if len(values) > 0 {
			quoted := strings.ReplaceAll(fmt.Sprintf("%q", values), `" "`, `", "`)
			source, lists = initCompose, lists+"\n  "+[]string{"compose", "with", "without", "empty"}[i]+": "+quoted
		}
	}
	tuning := initTuning
	// There is nothing to keep then, and a request that has to pass as a limit is several times what a JVM uses.
	if !slices.ContainsFunc(w.Containers, func(c Container) bool { return c.Resources.CPULimit > 0 }) {
		tuning = strings.Replace(tuning, "qos: keep", "qos: no-cpu-limit", 1)
	}
	return fill(initHead+source+initDocker+initTraffic+initDockerLoad+tuning, "IMAGE", strconv.Quote(w.Image), "LISTS", lists,
		"CONTAINERS", containers.String(), "PORT", strconv.Itoa(w.Port), "BASE", assumption(g.Assumed),
		"HIT", initGet+strconv.Quote(g.Path)+g.moreHits(""),
		"RATE", strconv.FormatFloat(g.Rate, 'f', -1, 64)+"/s", "SLOS", slos.String(), "TIME", "60m")
}

const initImage = `
# What is under test: an image, in a container of its own.
workload:
  kind: docker
  image: @IMAGE@
  containers:@CONTAINERS@
      # command: [/app, --verbose]
      # env:
      #   API_KEY: {env: API_KEY, secret: true}
      # What it has in production: the "before" of every table.
      # resources:
      #   requests: {cpu: 500m, memory: 256Mi}
      #   limits: {cpu: 2, memory: 512Mi}`

const initCompose = `
# What is under test: Compose services, in a project of their own with empty volumes and copies of mounted folders.
workload:
  kind: docker@LISTS@
  # Other services start only if those below need them. "with: [NAME]" starts more, and "without: [NAME]" fewer.
  services: needed
  # The first service gets the load, and all that are listed are tuned.
  containers:@CONTAINERS@`

const initDocker = `
  # Port inside the container that serves the traffic.
  port: @PORT@
  # When it may get traffic: a path that answers 200 to 399. Without it: when its port accepts connections.
  # readiness:
  #   http: /healthz
  # A container that is not Ready by then has failed the trial.
  startup: 2m
`

const initDockerLoad = `
# How much is sent. Set the rates to what one container has to carry at its peak.
` + initFitted + `
# What must hold. Kills for memory and restarts fail a trial even without a line here.
slos:@SLOS@
`
