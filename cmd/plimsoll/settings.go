package main

import (
	"bytes"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/spf13/cobra"
	"github.com/spf13/viper"

	"github.com/plimsoll/plimsoll/internal/input"
	"github.com/plimsoll/plimsoll/internal/store/reportdir"
)

// settings are the tool's own. Flags override PLIMSOLL_*, then the settings file, then defaults.
type settings struct {
	// ReportDir holds a folder for each run.
	ReportDir string
	// Color is auto, always or never. NO_COLOR (no-color.org) means never unless the flag says otherwise.
	Color string
	// Quiet leaves out progress; results and errors stay.
	Quiet bool
	// Verbose adds details to plans, trials and results.
	Verbose bool
	// Plain shows progress as lines, never as a full screen.
	Plain bool
}

func (s *settings) register(root *cobra.Command) {
	f := root.PersistentFlags()
	f.String("report-dir", reportdir.Default, "`directory` for reports; each run gets a folder")
	f.String("color", "auto", "`when` to use colours: auto, always or never")
	f.Bool("no-color", false, "the same as --color never")
	f.BoolP("quiet", "q", false, "no progress, only results and errors")
	f.Bool("verbose", false, "add the details of the plan, of each trial and of the result")
	f.Bool("plain", false, "show progress as lines, not full-screen")
	f.String("settings", "", "`file` with defaults for these flags (default: plimsoll/settings.yaml in your configuration directory)")
}

// load reports every problem with the name, the value given and what is allowed.
func (s *settings) load(c *cobra.Command, lookupEnv func(string) (string, bool)) error {
	v := viper.New()
	flags := c.Root().PersistentFlags()
	if err := v.BindPFlags(flags); err != nil {
		return fmt.Errorf("bind flags: %w", err)
	}
	if err := readSettingsFile(v, flags.Lookup("settings").Value.String(), lookupEnv); err != nil {
		return usage(err)
	}
	get := func(key string) string {
		if value, ok := lookupEnv(variableOf(key)); ok && !flags.Changed(key) {
			return value
		}
		return v.GetString(key)
	}
	s.ReportDir, s.Color = get("report-dir"), get("color")
	var noColor bool
	for key, to := range map[string]*bool{"no-color": &noColor, "quiet": &s.Quiet, "verbose": &s.Verbose, "plain": &s.Plain} {
		value := strings.ToLower(get(key))
		*to = slices.Contains([]string{"true", "1", "yes"}, value)
		if !*to && !slices.Contains([]string{"false", "0", "no", ""}, value) {
			return usage(fmt.Errorf("%s: %q given; allowed: true, false", key, get(key)))
		}
	}
	if value, ok := lookupEnv("NO_COLOR"); noColor || ok && value != "" && !flags.Changed("color") {
		s.Color = "never"
	}
	return s.validate()
}

func variableOf(key string) string {
	return "PLIMSOLL_" + strings.ToUpper(strings.ReplaceAll(key, "-", "_"))
}

func (s *settings) validate() error {
	switch s.Color {
	case "auto", "always", "never":
	default:
		return usage(fmt.Errorf("color: %q given; allowed: auto, always, never", s.Color))
	}
	if s.ReportDir == "" {
		return usage(fmt.Errorf("report-dir: empty; give a directory to write reports to"))
	}
	return nil
}

// settingsKeys are what a settings file may hold; anything else is an error.
func settingsKeys() []string {
	return []string{"report-dir", "color", "no-color", "quiet", "verbose", "plain"}
}

// readSettingsFile adds the settings file to v, if there is one.
func readSettingsFile(v *viper.Viper, given string, lookupEnv func(string) (string, bool)) error {
	path := settingsPath(given, lookupEnv)
	if path == "" {
		return nil
	}
	text, err := input.ReadText(path, nil, input.MaxScenarioFile)
	if err != nil {
		return fmt.Errorf("settings file: %w", err)
	}
	file := viper.New()
	file.SetConfigType("yaml")
	if err := file.ReadConfig(bytes.NewReader(text)); err != nil {
		return fmt.Errorf("settings file %s: %w", path, err)
	}
	for _, key := range file.AllKeys() {
		if !slices.Contains(settingsKeys(), key) {
			return fmt.Errorf("settings file %s: unknown key %q; allowed: %s", path, key, strings.Join(settingsKeys(), ", "))
		}
	}
	return v.MergeConfigMap(file.AllSettings())
}

// settingsPath is given by flag or PLIMSOLL_SETTINGS, else the user's own file if it exists, else "".
func settingsPath(given string, lookupEnv func(string) (string, bool)) string {
	if given != "" {
		return given
	}
	if path, _ := lookupEnv(variableOf("settings")); path != "" {
		return path
	}
	dir, err := os.UserConfigDir()
	if err != nil {
		return "" // no home: no settings file
	}
	path := filepath.Join(dir, "plimsoll", "settings.yaml")
	if _, err := os.Stat(path); err != nil {
		return ""
	}
	return path
}
