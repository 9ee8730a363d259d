package runtimes

import (
	"regexp"
	"slices"
	"strings"
)

// Each pattern finds a setting. Its group is empty if that turns it off; a variable may turn it on.
var (
	snapshots  = regexp.MustCompile(`(?im)(?:--|^[ \t]*)save(?:["' \t=]+([\d$])?|$)`)
	appendOnly = regexp.MustCompile(`(?im)(?:--appendonly|^[ \t]*appendonly|_AOF_ENABLED)["' \t=]+(?:no|(\S))`)
)

// redisSaves is true unless both snapshots and the append-only log are off. To save or to rewrite the log, Redis forks,
// and each page that is written meanwhile is copied. Source: "Redis administration", which says to allow for double.
func redisSaves(s settings) bool {
	logsByDefault := strings.Contains(s.image, "bitnami")
	return s.isOn(snapshots, true) || s.isOn(appendOnly, logsByDefault)
}

func (s settings) isOn(pattern *regexp.Regexp, byDefault bool) bool {
	found := s.find(pattern)
	if len(found) == 0 {
		return byDefault
	}
	return slices.ContainsFunc(found, func(groups []string) bool { return groups[1] != "" })
}
