package main

import (
	"strings"
	"testing"

	"github.com/spf13/pflag"
)

func TestShortHelpLosesNoFlag(t *testing.T) {
	for _, name := range []string{"tune", "check", "capacity", "envelope"} {
		short, all, completed := typed(t, name+" --help").Out, typed(t, name+" --help-all").Out, typed(t, "__complete "+name+" --").Out
		if lines := strings.Count(short, "\n"); lines > 60 || !strings.Contains(short, "--help-all") {
			t.Errorf("%s --help has %d lines; want at most 60, which name --help-all:\n%s", name, lines, short)
		}
		c, _, err := (&app{}).rootCommand().Find([]string{name})
		if err != nil {
			t.Fatal(err)
		}
		for flag := range strings.FieldsSeq(c.Annotations[helpAll]) {
			if c.Flags().Lookup(flag) == nil || !strings.Contains(short, "--"+flag+" ") {
				t.Errorf("%s --help lacks --%s", name, flag)
			}
		}
		kubectl := kubectlFlags()
		c.LocalFlags().VisitAll(func(f *pflag.Flag) {
			if f.Hidden || kubectl.Lookup(f.Name) != nil {
				return
			}
			if !strings.Contains(all, "--"+f.Name+" ") || !strings.Contains(completed, "--"+f.Name+"\t") {
				t.Errorf("%s: --help-all or the completion lacks --%s", name, f.Name)
			}
		})
	}
}

func TestRareFlagsAreHiddenAndWork(t *testing.T) {
	for _, hidden := range []map[string][]string{rareFlags(), idleFlags()} {
		delete(hidden, "plimsoll")
		for command, flags := range hidden {
			completed := typed(t, "__complete "+command+" --").Out // it has what the fullest help has
			for _, flag := range flags {
				if strings.Contains(completed, "--"+flag+"\t") {
					t.Errorf("%s offers --%s", command, flag)
				}
			}
		}
	}
	if refused := plimsoll(t, nil, "tune", "--restore-timeout", "0s").Err; !strings.Contains(refused, "above 0") {
		t.Errorf("a hidden flag was not read: %s", refused)
	}
}
