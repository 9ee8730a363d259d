package deployed

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"regexp"
	"slices"
	"strings"

	networking "k8s.io/api/networking/v1"
	meta "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime/schema"

	"github.com/plimsoll/plimsoll/internal/lists"
)

// Entrances are the routing rules by which requests get from a gateway to a workload.
type Entrances []entrance

// entrance is one routing rule of an Ingress, an IngressRoute or an HTTPRoute.
type entrance struct {
	// host is empty for all, and may be like *.example.
	host string
	// class is that of an Ingress; empty: not known.
	class string
	// takes matches the paths that go this way.
	takes    *regexp.Regexp
	rewrites []rewrite
}

// rewrite is a rule by which a gateway changes a path: each match of from is replaced by to.
type rewrite struct {
	from *regexp.Regexp
	to   string
}

// AsServed returns the path and query that the Pod received for a request that the gateway has logged with this host
// and target. ok is false if no rule matches, or if the matching rules give different paths. If host is empty, the
// rules of all hosts have to agree.
func (all Entrances) AsServed(host, target string) (served string, ok bool) {
	logged, _, _ := strings.Cut(target, "?")
	open := slices.DeleteFunc(slices.Clone(all), func(e entrance) bool {
		isOtherHost := host != "" && e.host != "" && !CoversHost(e.host, strings.ToLower(host))
		return isOtherHost || !e.takes.MatchString(logged)
	})
	var paths []string
	for _, e := range open {
		if !slices.ContainsFunc(open, e.yieldsTo) {
			paths = lists.AppendNew(paths, e.applyRewrites(logged))
		}
	}
	if len(paths) != 1 {
		return "", false
	}
	return paths[0] + target[len(logged):], true
}

// Classes returns the classes that the Ingresses name, such as nginx or alb.
func (all Entrances) Classes() []string {
	var classes []string
	for _, e := range all {
		if e.class != "" {
			classes = lists.AppendNew(classes, e.class)
		}
	}
	return classes
}

// yieldsTo reports whether the other rule wins because it has the same host and a longer path, as in ingress-nginx and
// Traefik.
func (e entrance) yieldsTo(other entrance) bool {
	return e.host == other.host && len(e.takes.String()) < len(other.takes.String())
}

// applyRewrites returns the path after all rewrites of this rule.
func (e entrance) applyRewrites(path string) string {
	for _, r := range e.rewrites {
		path = "/" + strings.TrimPrefix(r.from.ReplaceAllString(path, r.to), "/")
	}
	return path
}

// Entrances returns the routing rules that lead to the workload's Services. It fails if there is none, or if a rule
// changes paths in a way that Plimsoll does not understand.
func (p Present) Entrances(ctx context.Context) (Entrances, error) {
	r := &Reader{cluster: p.client, original: p.Target}
	var all Entrances
	for _, find := range []func(context.Context, []string) (Entrances, error){
		r.ingressEntrances, r.ingressRouteEntrances, r.httpRouteEntrances,
	} {
		found, err := find(ctx, p.Services)
		if err != nil {
			return nil, err
		}
		all = append(all, found...)
	}
	if len(all) == 0 {
		return nil, errors.New("no Ingress, IngressRoute or HTTPRoute was found that leads to it")
	}
	return all, nil
}

// prefixPattern returns a regular expression that matches prefix, without a trailing slash, at the start of a path.
func prefixPattern(prefix string) *regexp.Regexp {
	return regexp.MustCompile("^" + regexp.QuoteMeta(strings.TrimSuffix(prefix, "/")))
}

// ingressEntrances returns the rules of the Ingresses that lead to one of these Services.
func (r *Reader) ingressEntrances(ctx context.Context, services []string) (all Entrances, _ error) {
	resource := networking.SchemeGroupVersion.WithResource("ingresses")
	for _, in := range ListObjects[networking.Ingress](ctx, r, resource) {
		for _, path := range pathsOf(in.Spec) {
			if s := path.Backend.Service; s == nil || !slices.Contains(services, s.Name) {
				continue
			}
			e, err := r.entranceOf(ctx, path.Path, in.Annotations)
			if err != nil {
				return nil, fmt.Errorf("the Ingress %s: %w", in.Name, err)
			}
			e.host = path.host
			e.class = in.Annotations["kubernetes.io/ingress.class"]
			if in.Spec.IngressClassName != nil {
				e.class = *in.Spec.IngressClassName
			}
			all = append(all, e)
		}
	}
	return all, nil
}

// hostPath is a path of an Ingress together with the host of its rule.
type hostPath struct {
	host string
	networking.HTTPIngressPath
}

// pathsOf returns all paths of an Ingress. The default backend comes first, with an empty host and an empty path.
func pathsOf(spec networking.IngressSpec) (all []hostPath) {
	if spec.DefaultBackend != nil {
		all = append(all, hostPath{"", networking.HTTPIngressPath{Backend: *spec.DefaultBackend}})
	}
	for _, rule := range spec.Rules {
		for _, path := range cmp.Or(rule.HTTP, &networking.HTTPIngressRuleValue{}).Paths {
			all = append(all, hostPath{rule.Host, path})
		}
	}
	return all
}

var nginxGroup = regexp.MustCompile(`\$(\d)`)

// entranceOf returns the rule for one path of an Ingress, with the rewrites that the annotations of ingress-nginx or
// Traefik ask for.
func (r *Reader) entranceOf(ctx context.Context, path string, annotations map[string]string) (e entrance, err error) {
	const nginx = "nginx.ingress.kubernetes.io/"
	target := nginxGroup.ReplaceAllString(annotations[nginx+"rewrite-target"], "$${$1}")
	snippets := annotations[nginx+"configuration-snippet"] + annotations[nginx+"server-snippet"]
	switch {
	case strings.Contains(snippets, "rewrite"), strings.ContainsAny(strings.ReplaceAll(target, "${", ""), "$?"):
		return e, errors.New("it rewrites paths in a way that is not understood")
	case target == "" && annotations[nginx+"use-regex"] != "true":
		names := strings.ReplaceAll(annotations["traefik.ingress.kubernetes.io/router.middlewares"], ",", " ")
		e.takes = prefixPattern(path)
		e.rewrites, err = r.rewritesOf(ctx, strings.Fields(names))
		return e, err
	}
	e.takes, err = regexp.Compile("(?i)^" + path + ".*")
	if target != "" && target != cmp.Or(path, "/") { // ingress-nginx rewrites nothing if both are equal
		e.rewrites = []rewrite{{e.takes, target}}
	}
	return e, err
}

// traefikResource returns the API resource of Traefik that has this name.
func traefikResource(resource string) schema.GroupVersionResource {
	return schema.GroupVersionResource{Group: "traefik.io", Version: "v1alpha1", Resource: resource}
}

// ingressRoute holds the fields of Traefik's IngressRoute that Plimsoll reads.
type ingressRoute struct {
	Metadata meta.ObjectMeta `json:"metadata"`
	Spec     struct {
		Routes []struct {
			Match       string      `json:"match"`
			Services    []reference `json:"services"`
			Middlewares []reference `json:"middlewares"`
		} `json:"routes"`
	} `json:"spec"`
}

// matcherArgument returns the argument of a matcher, such as Host or PathPrefix, in a rule of Traefik. It returns "" if
// the rule lacks the matcher, or if requests may match the rule without matching the matcher.
func matcherArgument(rule, matcher string) string {
	m := regexp.MustCompile("^[^|!]*" + matcher + "\\([`\"]([^`\"]*)[`\"]\\)[^|]*$").FindStringSubmatch(rule)
	if m == nil {
		return ""
	}
	return m[1]
}

// ingressRouteEntrances returns the rules of Traefik's IngressRoutes that lead to one of these Services.
func (r *Reader) ingressRouteEntrances(ctx context.Context, services []string) (all Entrances, err error) {
	for _, in := range ListObjects[ingressRoute](ctx, r, traefikResource("ingressroutes")) {
		for _, route := range in.Spec.Routes {
			if !slices.ContainsFunc(route.Services, r.serviceMatcher(services)) {
				continue
			}
			e := entrance{
				host:  matcherArgument(route.Match, "Host"),
				takes: prefixPattern(matcherArgument(route.Match, "PathPrefix")),
			}
			if e.rewrites, err = r.rewritesOf(ctx, lists.Map(route.Middlewares, r.middlewareName)); err != nil {
				return nil, fmt.Errorf("the IngressRoute %s: %w", in.Metadata.Name, err)
			}
			all = append(all, e)
		}
	}
	return all, nil
}

// middlewareName returns the full name of a middleware of Traefik as annotations write it, such as
// shop-strip@kubernetescrd.
func (r *Reader) middlewareName(ref reference) string {
	if strings.Contains(ref.Name, "@") {
		return ref.Name
	}
	return cmp.Or(ref.Namespace, r.original.Namespace) + "-" + ref.Name + "@kubernetescrd"
}

// middleware holds the fields of Traefik's Middleware that Plimsoll reads.
type middleware struct {
	Metadata meta.ObjectMeta `json:"metadata"`
	Spec     map[string]struct {
		Prefix   string   `json:"prefix"`
		Prefixes []string `json:"prefixes"`
	} `json:"spec"`
}

// middlewareOf returns the middleware of Traefik that has this full name. The name begins with a namespace, which may
// contain hyphens itself, so the text before each hyphen is tried as the namespace.
func (r *Reader) middlewareOf(ctx context.Context, name string) (_ middleware, found bool) {
	for i, letter := range name {
		if letter != '-' || i == 0 {
			continue
		}
		there := &Reader{cluster: r.cluster, original: Target{Namespace: name[:i]}}
		for _, m := range ListObjects[middleware](ctx, there, traefikResource("middlewares")) {
			if there.middlewareName(reference{Name: m.Metadata.Name}) == name {
				return m, true
			}
		}
	}
	return middleware{}, false
}

// rewritesOf returns the path rewrites of the Traefik middlewares with these names. It fails if a middleware can't be
// found, or may change paths in a way that Plimsoll does not understand.
func (r *Reader) rewritesOf(ctx context.Context, names []string) (all []rewrite, _ error) {
	for _, name := range names {
		m, found := r.middlewareOf(ctx, name)
		if !found {
			return nil, fmt.Errorf(
				"its middleware %s may rewrite paths, and is not among those that you may list", name)
		}
		for kind, options := range m.Spec {
			switch kind {
			case "stripPrefix":
				prefixes := strings.Join(lists.Map(options.Prefixes, regexp.QuoteMeta), "|")
				all = append(all, rewrite{regexp.MustCompile("^(?:" + prefixes + ")"), ""})
			case "addPrefix":
				all = append(all, rewrite{prefixPattern(""), strings.ReplaceAll(options.Prefix, "$", "$$")})
			case "stripPrefixRegex", "replacePath", "replacePathRegex", "chain", "plugin":
				return nil, fmt.Errorf("its middleware %s may rewrite paths by %s, which is not understood", name, kind)
			}
		}
	}
	return all, nil
}

// httpRouteEntrances returns the rules of the HTTPRoutes that lead to one of these Services. It fails if such a rule
// has a filter that may rewrite paths.
func (r *Reader) httpRouteEntrances(ctx context.Context, services []string) (all Entrances, _ error) {
	resource := schema.GroupVersionResource{Group: gatewayAPI, Version: "v1", Resource: "httproutes"}
	for _, route := range ListObjects[httpRoute](ctx, r, resource) {
		for _, rule := range route.Spec.Rules {
			if !slices.ContainsFunc(rule.BackendRefs, r.serviceMatcher(services)) {
				continue
			}
			for _, filter := range rule.Filters {
				if filter.Type == "URLRewrite" || filter.Type == "ExtensionRef" {
					const unknown = "the HTTPRoute %s may rewrite paths by %s, which is not understood"
					return nil, fmt.Errorf(unknown, route.Metadata.Name, filter.Type)
				}
			}
			all = append(all, entrance{takes: prefixPattern("")})
		}
	}
	return all, nil
}
