package runtimes

import (
	"maps"
	"slices"
	"strings"

	"github.com/plimsoll/plimsoll/trial"
)

// AdviceOn returns the advice on one container.
func AdviceOn(container string, all []trial.RuntimeAdvice) []trial.RuntimeAdvice {
	return slices.DeleteFunc(slices.Clone(all), func(a trial.RuntimeAdvice) bool { return a.Container != container })
}

// Follow returns the environment and command line of a container with all advice on it followed.
func Follow(all []trial.RuntimeAdvice, env map[string]string, command []string) (map[string]string, []string) {
	env, command = maps.Clone(env), slices.Clone(command)
	for _, a := range all {
		switch a.Setting {
		case "GOMEMLIMIT", "GOMAXPROCS", "WEB_CONCURRENCY":
			env[a.Setting] = a.Suggest
			continue
		}
		options := changed(a)
		for name, text := range env {
			env[name] = options.Replace(text)
		}
		command = slices.DeleteFunc(command, func(word string) bool { return word != "" && options.Replace(word) == "" })
		for i, word := range command {
			command[i] = options.Replace(word)
			if i > 0 && command[i-1] == a.Setting && word == a.Now { // "-w", "16"
				command[i] = a.Suggest
			}
		}
	}
	return env, command
}

// changed replaces an option in every way to write it.
func changed(a trial.RuntimeAdvice) *strings.Replacer {
	switch a.Setting {
	case "-Xms":
		return strings.NewReplacer("-Xms"+a.Now, a.Suggest, "-XX:InitialHeapSize="+a.Now, a.Suggest)
	case "-Xmx":
		return strings.NewReplacer("-Xmx"+a.Now, a.Suggest, "-XX:MaxHeapSize="+a.Now, a.Suggest)
	}
	var pairs []string
	for _, name := range []string{a.Setting, "--" + strings.ReplaceAll(strings.TrimLeft(a.Setting, "-"), "-", "_")} {
		for _, between := range []string{"=", " "} {
			pairs = append(pairs, name+between+a.Now, a.Setting+between+a.Suggest)
		}
	}
	return strings.NewReplacer(pairs...)
}
