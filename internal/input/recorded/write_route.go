package recorded

import "strings"

// NameRoutes names the routes that are sent.
func NameRoutes(routes []Route) {
	taken := map[string]bool{}
	for i, r := range routes {
		if r.Unsent == "" {
			k := kind{method: r.Method, name: strings.TrimPrefix(r.Method+" ", "GET ") + r.Path}
			routes[i].Name = k.hitName(taken)
		}
	}
}

// Hit returns r as an entry of traffic.hits, and its data file if it needs one. The file's name begins with prefix.
func (r Route) Hit(prefix string) (entry string, files map[string][]byte) {
	h := hit{
		kind: &kind{method: r.Method, shape: r.Path, statuses: r.Statuses},
		name: r.Name,
		file: &Written{Files: map[string][]byte{}},
	}
	for i, target := range r.Targets {
		h.rows = append(h.rows, row{target: target, order: int64(i + 1)})
	}
	return h.text(100*r.Share, prefix), h.file.Files
}
