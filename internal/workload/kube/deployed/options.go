package deployed

import (
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strings"

	core "k8s.io/api/core/v1"
	"sigs.k8s.io/yaml"

	"github.com/plimsoll/plimsoll/internal/lists"
)

// option is a name with a value, wherever a container gets it. KAFKA_GROUP_ID=a, -Dkafka.group.id=a and the same key in
// a YAML file all are the option "kafka group id".
type option struct {
	// name is in the form that nameInWords returns. The value may be secret.
	name, value string
	// setting is the variable, the argument or the file that holds the option.
	setting podSetting
}

// options returns all options of the container, including those inside a variable such as JAVA_OPTS or inside a file.
func (c containerSettings) options() (all []option) {
	add := func(s podSetting, text string) {
		readOptions(text, func(name, value string) { all = append(all, option{nameInWords(name), value, s}) })
	}
	for _, s := range c.settings {
		if s.variable {
			all = append(all, option{nameInWords(s.name), s.value, s})
			add(s, s.value)
		}
	}
	add(podSetting{container: c.Name}, c.line)
	for _, file := range c.files {
		all = append(all, option{nameInWords(file.name), strings.TrimSpace(file.value), file}) // a file for each value
		add(file, file.value)
	}
	return all
}

var (
	// optionPair matches name=value, name: value and --name value. The prefix of a Java property is left out.
	optionPair = regexp.MustCompile(`(?:-D)?([A-Za-z][\w.-]*)["']?\s*(?:=>?|:\s)\s*["']?([^\s"',;]*)|` +
		`--([\w.-]+)\s+["']?([^\s"'-][^\s"']*)`)
	iniSection = regexp.MustCompile(`^\[+([\w.-]+)\]+$`)
)

// readOptions calls found with each option in the text. A name includes the keys or the section above it.
func readOptions(text string, found func(name, value string)) {
	for document := range strings.SplitSeq(text, "\n---") {
		var tree map[string]any
		isTree := strings.Contains(document, "\n") || strings.HasPrefix(document, "{")
		if isTree && yaml.Unmarshal([]byte(document), &tree) == nil {
			readTree("", tree, found)
			continue
		}
		section := ""
		for line := range strings.Lines(document) {
			line = strings.TrimSpace(line)
			if m := iniSection.FindStringSubmatch(line); m != nil {
				section = m[1]
			} else if !ignoredLine.MatchString(line) {
				for _, m := range optionPair.FindAllStringSubmatch(line, -1) {
					found(section+" "+m[1]+m[3], m[2]+m[4])
				}
			}
		}
	}
}

// readTree calls found with each leaf of a YAML or JSON value.
func readTree(name string, value any, found func(name, value string)) {
	switch value := value.(type) {
	case nil:
	case map[string]any:
		for _, key := range slices.Sorted(maps.Keys(value)) {
			readTree(name+" "+key, value[key], found)
		}
	case []any:
		for _, entry := range value {
			readTree(name, entry, found)
		}
	default:
		found(name, fmt.Sprint(value))
	}
}

// serverRole matches the names of options, besides those of mayHoldHostName, that may hold the name of a server.
var serverRole = regexp.MustCompile(`\b(writer|reader|master|store|storage|backend|datasource)$`)

// settingForServer returns the place of an option such as DATABASE=orders-db, whose value is the name of a Service with
// the port of a database, a cache or a broker. Without that Service, such a value is only a word.
func (p PodSettings) settingForServer(name string) (place string, found bool) {
	service, _ := lists.Find(p.Services, func(s core.Service) bool { return s.Name == name })
	if !HasServerPort(service) {
		return "", false
	}
	for _, c := range p.containers {
		for _, o := range c.options() {
			mayBeServer := mayHoldHostName.MatchString(o.name) || serverRole.MatchString(o.name)
			if mayBeServer && namesService(upTo(o.value, "/"), service) {
				return o.setting.String(), true
			}
		}
	}
	return "", false
}
