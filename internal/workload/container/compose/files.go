package compose

import (
	"cmp"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"github.com/compose-spec/compose-go/v2/cli"
	"github.com/compose-spec/compose-go/v2/types"

	"github.com/plimsoll/plimsoll/internal/input"
)

var composeKey, scenarioKey = regexp.MustCompile(`(?m)^(\{\s*)?"?(services|include)"? *:`), regexp.MustCompile(`(?m)^\s*"?workload"? *:`)

// IsFile tells a Compose file from a scenario file, also if it has mistakes. It does not read a pipe, which can be read only once.
func IsFile(path string) bool {
	named := regexp.MustCompile(`^(docker-)?compose(\.[\w-]+)?\.ya?ml$`).MatchString(filepath.Base(path)) && !strings.Contains(path, ".plimsoll.")
	if info, err := os.Stat(path); err != nil || !info.Mode().IsRegular() {
		return err != nil && named
	}
	text, _ := input.ReadText(path, nil, input.MaxScenarioFile) // its reader reports the error
	return composeKey.Match(text) || named && !scenarioKey.Match(text)
}

func isUsual(path string) bool { return slices.Contains(cli.DefaultFileNames, filepath.Base(path)) }

// WithOverride adds the override file that "docker compose up" would read beside path.
func WithOverride(path string) []string {
	for _, name := range cli.DefaultOverrideFileNames {
		override := filepath.Join(filepath.Dir(path), name)
		if _, err := os.Stat(override); err == nil && isUsual(path) {
			return []string{path, override}
		}
	}
	return []string{path}
}

// Listed are the files of COMPOSE_FILE if they stand for path: it is one of them, or the usual file that they replace.
func Listed(path string) []string {
	whole, _ := filepath.Abs(path) // without a working directory, no file can be read
	if files := listedIn(upFolder(whole)); slices.Contains(files, whole) || isUsual(path) {
		return files
	}
	return nil
}

// upFolder is where "docker compose up" reads this file: where COMPOSE_FILE lists it, or else beside it.
func upFolder(file string) string {
	if here, err := os.Getwd(); err == nil && slices.Contains(listedIn(here), file) {
		return here
	}
	return filepath.Dir(file)
}

// listedIn is COMPOSE_FILE in that folder, as whole paths.
func listedIn(folder string) (files []string) {
	env, _ := variables(folder, folder) // the reading of the files reports the error
	for _, path := range strings.Split(env["COMPOSE_FILE"], cmp.Or(env["COMPOSE_PATH_SEPARATOR"], string(os.PathListSeparator))) {
		files = append(files, (&types.Project{WorkingDir: folder}).RelativePath(filepath.Clean(path)))
	}
	return slices.DeleteFunc(files, func(file string) bool { return file == folder })
}

// variables are those of this process, and then those of COMPOSE_ENV_FILES or of the .env in these folders. The first value counts.
func variables(up, project string) (types.Mapping, error) {
	named := cli.WithEnvFiles(strings.FieldsFunc(os.Getenv("COMPOSE_ENV_FILES"), func(r rune) bool { return r == ',' })...)
	small := func(o *cli.ProjectOptions) error { return tooLarge(o.EnvFiles...) }
	options, err := cli.NewProjectOptions(nil, cli.WithOsEnv, cli.WithEnv([]string{"PWD=" + up}),
		cli.WithWorkingDirectory(up), named, small, cli.WithDotEnv, cli.WithWorkingDirectory(project), named, small, cli.WithDotEnv)
	if err != nil {
		return nil, err
	}
	return options.Environment, nil
}
