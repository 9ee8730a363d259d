package kube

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

// Entrances are the ways from a gateway to a workload.
type Entrances []entrance

type entrance struct {
	// host is empty for all, and may be like *.example.
	host string
	// class is that of an Ingress; empty: not known.
	class string
	// takes matches the paths that go this way.
	takes    *regexp.Regexp
	rewrites []rewrite
}

// rewrite replaces what it matches in a path.
type rewrite struct {
	from *regexp.Regexp
	to   string
}

// AsServed returns the path and query that the Pod got for those which the gateway has logged. It is false if that is
// not clear. Without a logged host, the rules of all hosts have to agree.
func (all Entrances) AsServed(host, target string) (served string, ok bool) {
	logged, _, _ := strings.Cut(target, "?")
	open := slices.DeleteFunc(slices.Clone(all), func(e entrance) bool {
		return host != "" && e.host != "" && !coversHost(e.host, strings.ToLower(host)) || !e.takes.MatchString(logged)
	})
	var paths []string
	for _, e := range open {
		if !slices.ContainsFunc(open, e.yieldsTo) {
			paths = lists.AppendNew(paths, e.rewritten(logged))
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

// yieldsTo a longer rule, as in both gateways.
func (e entrance) yieldsTo(other entrance) bool {
	return e.host == other.host && len(e.takes.String()) < len(other.takes.String())
}

func (e entrance) rewritten(path string) string {
	for _, r := range e.rewrites {
		path = "/" + strings.TrimPrefix(r.from.ReplaceAllString(path, r.to), "/")
	}
	return path
}

// Entrances fails if none is found, or if one changes paths in a way that is not understood.
func (p Present) Entrances(ctx context.Context) (Entrances, error) {
	k := &deployed{cluster: p.client, original: p.Target}
	var all Entrances
	for _, find := range []func(context.Context, []string) (Entrances, error){
		k.byIngresses, k.byIngressRoutes, k.byHTTPRoutes,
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

func beginningWith(prefix string) *regexp.Regexp {
	return regexp.MustCompile("^" + regexp.QuoteMeta(strings.TrimSuffix(prefix, "/")))
}

func (k *deployed) byIngresses(ctx context.Context, services []string) (all Entrances, _ error) {
	for _, in := range objectsOf[networking.Ingress](ctx, k, networking.SchemeGroupVersion.WithResource("ingresses")) {
		for _, path := range pathsOf(in.Spec) {
			if s := path.Backend.Service; s == nil || !slices.Contains(services, s.Name) {
				continue
			}
			e, err := k.entranceOf(ctx, path.Path, in.Annotations)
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

type hostPath struct {
	host string
	networking.HTTPIngressPath
}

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

// entranceOf knows the annotations of ingress-nginx and of Traefik.
func (k *deployed) entranceOf(ctx context.Context, path string, annotations map[string]string) (e entrance, err error) {
	const nginx = "nginx.ingress.kubernetes.io/"
	target := nginxGroup.ReplaceAllString(annotations[nginx+"rewrite-target"], "$${$1}")
	snippets := annotations[nginx+"configuration-snippet"] + annotations[nginx+"server-snippet"]
	switch {
	case strings.Contains(snippets, "rewrite"), strings.ContainsAny(strings.ReplaceAll(target, "${", ""), "$?"):
		return e, errors.New("it rewrites paths in a way that is not understood")
	case target == "" && annotations[nginx+"use-regex"] != "true":
		names := strings.ReplaceAll(annotations["traefik.ingress.kubernetes.io/router.middlewares"], ",", " ")
		e.takes = beginningWith(path)
		e.rewrites, err = k.rewritesOf(ctx, strings.Fields(names))
		return e, err
	}
	e.takes, err = regexp.Compile("(?i)^" + path + ".*")
	if target != "" && target != cmp.Or(path, "/") { // ingress-nginx rewrites nothing if both are equal
		e.rewrites = []rewrite{{e.takes, target}}
	}
	return e, err
}

func ofTraefik(resource string) schema.GroupVersionResource {
	return schema.GroupVersionResource{Group: "traefik.io", Version: "v1alpha1", Resource: resource}
}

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

// requiredBy is the argument of a matcher that all requests of a rule of Traefik fulfil; empty if that is not sure.
func requiredBy(rule, matcher string) string {
	m := regexp.MustCompile("^[^|!]*" + matcher + "\\([`\"]([^`\"]*)[`\"]\\)[^|]*$").FindStringSubmatch(rule)
	if m == nil {
		return ""
	}
	return m[1]
}

func (k *deployed) byIngressRoutes(ctx context.Context, services []string) (all Entrances, err error) {
	for _, in := range objectsOf[ingressRoute](ctx, k, ofTraefik("ingressroutes")) {
		for _, route := range in.Spec.Routes {
			if !slices.ContainsFunc(route.Services, k.isOneOf(services)) {
				continue
			}
			e := entrance{host: requiredBy(route.Match, "Host"), takes: beginningWith(requiredBy(route.Match, "PathPrefix"))}
			if e.rewrites, err = k.rewritesOf(ctx, lists.Map(route.Middlewares, k.middlewareName)); err != nil {
				return nil, fmt.Errorf("the IngressRoute %s: %w", in.Metadata.Name, err)
			}
			all = append(all, e)
		}
	}
	return all, nil
}

// middlewareName is as an annotation has it.
func (k *deployed) middlewareName(r reference) string {
	if strings.Contains(r.Name, "@") {
		return r.Name
	}
	return cmp.Or(r.Namespace, k.original.Namespace) + "-" + r.Name + "@kubernetescrd"
}

type middleware struct {
	Metadata meta.ObjectMeta `json:"metadata"`
	Spec     map[string]struct {
		Prefix   string   `json:"prefix"`
		Prefixes []string `json:"prefixes"`
	} `json:"spec"`
}

// middlewareOf looks in each namespace that the name may begin with.
func (k *deployed) middlewareOf(ctx context.Context, name string) (_ middleware, found bool) {
	for i, letter := range name {
		if letter != '-' || i == 0 {
			continue
		}
		there := &deployed{cluster: k.cluster, original: Target{Namespace: name[:i]}}
		for _, m := range objectsOf[middleware](ctx, there, ofTraefik("middlewares")) {
			if there.middlewareName(reference{Name: m.Metadata.Name}) == name {
				return m, true
			}
		}
	}
	return middleware{}, false
}

// rewritesOf are those of Traefik's middlewares.
func (k *deployed) rewritesOf(ctx context.Context, names []string) (all []rewrite, _ error) {
	for _, name := range names {
		m, found := k.middlewareOf(ctx, name)
		if !found {
			return nil, fmt.Errorf("its middleware %s may rewrite paths, and is not among those that you may list", name)
		}
		for kind, options := range m.Spec {
			switch kind {
			case "stripPrefix":
				prefixes := strings.Join(lists.Map(options.Prefixes, regexp.QuoteMeta), "|")
				all = append(all, rewrite{regexp.MustCompile("^(?:" + prefixes + ")"), ""})
			case "addPrefix":
				all = append(all, rewrite{beginningWith(""), strings.ReplaceAll(options.Prefix, "$", "$$")})
			case "stripPrefixRegex", "replacePath", "replacePathRegex", "chain", "plugin":
				return nil, fmt.Errorf("its middleware %s may rewrite paths by %s, which is not understood", name, kind)
			}
		}
	}
	return all, nil
}

func (k *deployed) byHTTPRoutes(ctx context.Context, services []string) (all Entrances, _ error) {
	resource := schema.GroupVersionResource{Group: gatewayAPI, Version: "v1", Resource: "httproutes"}
	for _, route := range objectsOf[httpRoute](ctx, k, resource) {
		for _, rule := range route.Spec.Rules {
			if !slices.ContainsFunc(rule.BackendRefs, k.isOneOf(services)) {
				continue
			}
			for _, filter := range rule.Filters {
				if filter.Type == "URLRewrite" || filter.Type == "ExtensionRef" {
					const unknown = "the HTTPRoute %s may rewrite paths by %s, which is not understood"
					return nil, fmt.Errorf(unknown, route.Metadata.Name, filter.Type)
				}
			}
			all = append(all, entrance{takes: beginningWith("")})
		}
	}
	return all, nil
}
