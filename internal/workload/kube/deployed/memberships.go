package deployed

import (
	"regexp"
	"slices"
	"strings"

	"github.com/plimsoll/plimsoll/internal/lists"
)

// membership is a live system that a program joins as it starts, and from which it then gets work or traffic.
type membership struct {
	system string
	// joins matches the names of the options that show the membership, and switches those that can turn it off.
	joins, switches *regexp.Regexp
}

func newMembership(system, joins, switches string) membership {
	return membership{system, regexp.MustCompile(joins), regexp.MustCompile(`(` + switches + `)$`)}
}

const (
	consumerSwitches = `\b(consumers?|listeners?( \w+)?|kafka) (enabled?|auto startup)`
	springSwitches   = `|cloud discovery enabled|auto registration enabled`
)

var (
	consumerGroup = newMembership("a consumer group",
		`\bconsumer ?group( ?id| name)?$|\b(kafka|streams?|bindings|nats|queue|rocketmq)\b.* group( ?id| name)?$|`+
			`\bkafka streams application id$|\bmp messaging incoming\b|`+
			`\b(consumer?|listener|subscribe)\b.* (queue|topic|stream)s?( names?)?$|`+
			`\b(pub ?sub|service ?bus|pulsar|nats)\b.*\b(subscription|durable)( id| name)?$`,
		consumerSwitches)
	// groupAtBroker counts only beside the address of a broker, because many other things have groups.
	groupAtBroker = newMembership(consumerGroup.system, `^group( ?id)?$|\bproperties group id$`, consumerSwitches)

	registries = []membership{
		newMembership("Eureka", `\beureka (client|instance|server|service|ur[il]|host|default)`,
			`eureka( client)? enabled|register with eureka`+springSwitches),
		newMembership("Consul", `\bconsul (discovery|http addr|host)\b`,
			`consul( discovery)? (enabled|register)`+springSwitches),
		newMembership("Nacos", `\bnacos (discovery|server|addr)`,
			`nacos discovery (register )?enabled`+springSwitches),
		newMembership("ZooKeeper", `\bzookeeper discovery\b|\bcloud zookeeper connect string$`,
			`zookeeper( discovery)? (enabled|register)`+springSwitches),
		newMembership("Dubbo's registry", `\bdubbo registr(y|ies)\b`, `dubbo (registry|provider) register`),
	}
)

// shownBy returns the place of a setting that makes the program join, and whether there is one. A switch in a variable
// or an argument wins over all settings. A switch in a file covers only that file, and only if the file has one
// document, because the others may be for profiles that are not active.
func (m membership) shownBy(options []option) (place string, found bool) {
	off := lists.Filter(options, func(o option) bool { return isOff(o.value) && m.switches.MatchString(o.name) })
	sign, found := lists.Find(options, func(o option) bool {
		covers := func(s option) bool {
			return s.setting.volume == "" || (s.setting == o.setting && !strings.Contains(s.setting.value, "\n---"))
		}
		return o.value != "" && !isOff(o.value) && m.joins.MatchString(o.name) && !slices.ContainsFunc(off, covers)
	})
	return sign.setting.String(), found
}

func isOff(value string) bool { return strings.EqualFold(value, "false") }

// consumerGroup says which setting makes the container read a broker's messages, or returns "" if none does.
func (c containerSettings) consumerGroup(hasBroker bool) string {
	options := c.options()
	place, found := consumerGroup.shownBy(options)
	if !found && hasBroker {
		place, found = groupAtBroker.shownBy(options)
	}
	if !found {
		return ""
	}
	return place + " makes it join " + consumerGroup.system
}

// Registry returns the service registry in which the Pod would announce itself, with the place of the setting that
// shows it. It returns "" if there is none. The text has no value of a setting, which may be secret.
func (p PodSettings) Registry() string {
	for _, c := range p.longRunning() {
		options := c.options()
		for _, registry := range registries {
			if place, found := registry.shownBy(options); found {
				return registry.system + " (" + place + ")"
			}
		}
	}
	return ""
}
