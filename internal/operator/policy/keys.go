package policy

import (
	"regexp"
	"slices"
	"strings"
)

// rule is for some keys of a mapping in the scenario file. A key that no rule names is refused, so that a new one has to be judged.
type rule struct {
	// in matches the path of the mapping, without the numbers of lists.
	in, keys string
	// needs is the administrator's word; "" if none is needed.
	needs string
}

const (
	hit    = `traffic\.((hits|login)(\.steps)?|setup|teardown|queue\.messages)`
	source = `(` + hit + `\.(body|(headers|form|multipart)\.\*)|(traffic|workload\.containers)\.env\.\*|` +
		`traffic\.headers\.\*|traffic\.queue\.password)`
	bounds = `(tuning|workload\.containers)\.bounds`
	slos   = `(scenarios\.)?slos`
	// never is no word that the administrator can give.
	never = "never"
)

func rules() []rule {
	return []rule{
		{``, "version workload traffic scenarios slos tuning check ci", ""},
		{`ci`, "manifests flags paths", ""}, // no run reads them
		{`check`, "fail_on_change accepted_growth", ""},
		{`check`, "max_speedup", never}, // it would send more than the rate that the administrator allows
		{`workload`, "kind object namespace name replicas port containers startup hosts", ""},
		{`workload`, "copy_patch", Patches},
		{`workload`, "readiness stop_grace simulated", Local},
		{`workload`, "image compose services with without empty header_from", never},
		{`workload\.containers`, "name resources tune bounds", ""},
		{`workload\.containers`, "command directory env", Local},
		{`workload\.containers\.resources`, "requests limits", ""},
		{`workload\.containers\.resources\.(requests|limits)|` + bounds, "cpu memory", ""},
		{`tuning\.headroom`, "cpu memory cpu_request", ""},
		{bounds + `\.(cpu|memory)`, "min max", ""},
		{`workload\.readiness`, "http interval timeout liveness_failures", ""},
		{`workload\.simulated`, "cpu_per_hit base_service startup_cpu memory_base memory_per_hit memory_cache memory_leak_per_hit noise seed", ""},
		{`traffic`, "assumed learned protocol timeout connections max_in_flight arrivals seed hits_per_connection connection_lifetime tls grpc hits login users setup teardown", ""},
		{`traffic`, "rate_accepted repeat_rare headers", ""},
		{`traffic`, "url follow_redirects queue", Addresses},
		{`traffic\.queue`, "broker url password name group framework replies failures management taken_is_done consumers partitions id_field messages", ""},
		{`traffic`, "command env image", Commands},
		{`traffic\.tls`, "server_name skip_verify", ""},
		{`traffic\.tls`, "ca_file cert_file key_file", Files},
		{`traffic\.grpc`, "proto_files import_paths", Files},
		{`traffic\.users`, "count hits_per_visit", ""},
		{`traffic\.login`, "save every steps", ""},
		{`traffic\.hits`, "steps", ""},
		{`traffic\.(hits|login)\.steps`, "save pause", ""},
		{`traffic\.login`, "url", Addresses},
		{hit + `\.save`, "name json header cookie form match", ""},
		{hit, "name weight method path headers body form multipart expect", ""},
		{hit, "data sample", Files},
		{hit + `\.expect`, "status body_contains body_not_contains json login_page graphql_errors", ""},
		{hit + `\.multipart\.\*`, "filename type", ""},
		{source, "value secret raw", ""},
		{source, "file", Files},
		{source, "env", Environment},
		{`scenarios`, "name kind warmup slos from to stages rate for steps each base peak at total mean amplitude period", ""},
		{`scenarios\.stages`, "to for", ""},
		{slos, "query", never},
		{slos, "below above", ""},
		{``, "job", never},
		{`job`, "max_duration confirm_runs", ""},
		{`tuning`, "start limits bounds qos cpu_request budget headroom probe confirm prices safety", ""},
		{`tuning`, "memory_limit pile_up", ""},
		{`tuning\.pile_up`, "requests stall max_in_flight", ""},
		{`tuning\.budget`, "trials time", ""},
		{`tuning\.prices`, "cpu memory currency node", ""},
		{`tuning\.prices\.node`, "cpu memory pods", ""},
	}
}

// judge returns the word that a key needs, and the path of its value.
// The names of headers, variables and fields are the user's own.
func judge(in, key string) (needs, path string, known bool) {
	switch {
	case strings.HasSuffix(in, ".headers") && strings.EqualFold(key, "Host"): // a mesh routes by it
		return Addresses, in + ".*", true
	case strings.HasSuffix(in, ".headers"), in == "traffic.env", in == "workload.containers.env":
		return "", in + ".*", true
	case regexp.MustCompile(`^` + hit + `\.(form|multipart|expect\.json)$`).MatchString(in):
		return "", in + ".*", true
	}
	path = strings.TrimPrefix(in+"."+key, ".")
	for _, r := range rules() {
		if slices.Contains(strings.Fields(r.keys), key) && regexp.MustCompile(`^(`+r.in+`)$`).MatchString(in) {
			return r.needs, path, true
		}
	}
	return "", path, false
}
