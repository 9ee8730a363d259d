package sources

import (
	"cmp"
	"errors"
	"fmt"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
)

// unknown stands for a part of a name or a path that only the cluster knows.
const unknown = "*"

var (
	placeholder = regexp.MustCompile(`(?s)\{\{.*?\}\}|<<.*?>>|\$\{.*?\}|\$ARGOCD_\w+`)
	pathWord    = regexp.MustCompile(`(?:[pP]ath|chart)["']?: *["']?([\w.*/-]+)|([\w.*-]*(?:/[\w.*/-]+|\.ya?ml))`)
)

// glob matches a whole path with slashes. As in Argo CD, a star also matches slashes, and {a,b} is a choice.
func glob(pattern string) func(string) bool {
	quoted := strings.NewReplacer(`\*\*/`, ".*", `\*`, ".*", `\?`, ".", `\{`, "(", `\}`, ")", ",", "|", `\[!`, "[^", `\[`, "[", `\]`, "]")
	compiled, err := regexp.Compile("^(" + quoted.Replace(regexp.QuoteMeta(pattern)) + ")$")
	return func(path string) bool { return path == pattern || err == nil && compiled.MatchString(path) }
}

// matching returns the files and folders of the checkout that a path with placeholders may mean.
func (c *checkout) matching(pattern string) (all []string) {
	if name := c.name(pattern); !varies(name) && (!strings.ContainsAny(name, "?[{") || exists(pattern)) {
		return []string{pattern}
	}
	matches := glob(filepath.ToSlash(placeholder.ReplaceAllString(c.name(pattern), unknown)))
	for _, path := range c.paths {
		if matches(filepath.ToSlash(c.name(path))) {
			all = append(all, path)
		}
	}
	return all
}

// filesLike is matching for a pattern in which only two stars match slashes.
func (c *checkout) filesLike(pattern string) []string {
	return slices.DeleteFunc(c.matching(pattern), func(path string) bool {
		matches, _ := filepath.Match(c.name(pattern), c.name(path)) // a bad pattern is a plain name
		return !matches && path != pattern && !strings.Contains(pattern, "**")
	})
}

func varies(path string) bool {
	return strings.Contains(path, unknown) || placeholder.MatchString(path)
}

// mayRead notes all that r reads if it deploys a path with placeholders.
func (s *search) mayRead(r *root, pattern string) {
	reads, last := map[string]bool{}, ""
	for _, match := range s.matching(pattern) {
		if !within(s.folder, match) || last != "" && within(last, match) {
			continue
		}
		if s.kustomizations[match] != nil || isChart(match) || isFile(match) {
			s.collect(match, reads)
			continue
		}
		last = match
		for _, path := range s.under(match) {
			s.collect(path, reads)
		}
	}
	for path := range reads {
		r.mayRead(path)
	}
}

// mayReadNamed notes each path in a text that can't be rendered, such as a template. Its paths begin at folder.
func (s *search) mayReadNamed(r *root, folder, content string) {
	seen := map[string]bool{}
	for _, m := range pathWord.FindAllStringSubmatch(content+"\n"+placeholder.ReplaceAllString(content, unknown), -1) {
		// Stars and slashes alone are a path only after a key that says so.
		if name := m[1] + m[2]; !seen[name] && (strings.Trim(name, "*/.") != "" || strings.Trim(m[1], "/") != "") {
			seen[name] = true
			s.mayRead(r, filepath.Join(folder, name))
			if isYAML(name) && folder == s.folder { // files of values are named from their chart
				s.mayRead(r, filepath.Join(folder, unknown, strings.TrimLeft(strings.TrimPrefix(name, "values/"), "./")))
			}
		}
	}
}

// opaqueTops are the files that deploy in a way that is not rendered, and the links: nothing tells who deploys through a link.
func (s *search) opaqueTops() (all []*root) {
	add := func(path string, problem error) *root {
		all = append(all, &root{path: path, address: fmt.Sprint(path, " unread ", len(all)), reads: map[string]bool{}, problem: problem})
		return all[len(all)-1]
	}
	for path, problem := range s.opaque {
		switch content, err := edits(nil).read(path); {
		case err != nil:
			s.mayRead(add(path, problem), filepath.Join(s.folder, unknown))
		case errors.Is(problem, errHelmfile), isKustomization(filepath.Base(path)):
			s.mayReadNamed(add(path, problem), filepath.Dir(path), string(content))
		default:
			s.mayReadNamed(add(path, problem), s.folder, string(content))
		}
	}
	for _, k := range s.kustomizations {
		for _, name := range texts(slices.Concat(list(k.fields, "resources"), list(k.fields, "bases"), list(k.fields, "components"))) {
			address, _, _ := strings.Cut(strings.Replace(name, ".git/", "/", 1), "?")
			for _, remote := range s.where.Remotes {
				if _, path, own := strings.Cut(address, "/"+repositoryName(remote)+"/"); own && remoteName.MatchString(name) {
					s.mayRead(add(k.file, errors.New("it names this repository by its address")), filepath.Join(s.folder, path))
				}
			}
		}
	}
	for link, target := range s.links {
		if !within(target, link) {
			r := add(link, fmt.Errorf("it is a link to %s", s.name(target)))
			for _, path := range append(s.under(target), target) {
				r.reads[path] = false
			}
		}
	}
	return all
}

// repositoryName is the last part of an address, which forks and mirrors share.
func repositoryName(address string) string {
	address = strings.TrimSuffix(strings.TrimRight(strings.ToLower(address), "/"), ".git")
	return address[strings.LastIndexAny(address, "/:")+1:]
}

// elsewhere is true of the address of another repository. That is known only if the checkout names one of its own remotes too.
func (s *search) elsewhere(address string) bool {
	own := func(remote string) bool { return repositoryName(remote) == repositoryName(address) }
	named := func(remote string) bool { return s.repositories[repositoryName(remote)] }
	return address != "" && !varies(address) && slices.ContainsFunc(s.where.Remotes, named) && !slices.ContainsFunc(s.where.Remotes, own)
}

var errElsewhere = errors.New("is not in this checkout")

// locate gives r the folder that its carrier names in a repository, or else a problem.
func (s *search) locate(r *root, repository, path string) (ok bool) {
	switch folder := filepath.Join(s.folder, path); {
	case s.elsewhere(repository):
		r.problem = fmt.Errorf("the folder %s of %s %w", cmp.Or(path, "."), repositoryName(repository), errElsewhere)
		if folder != s.folder && !varies(path) { // the address may be an earlier name of this repository
			s.mayRead(r, folder)
		}
	case varies(path):
		r.problem = fmt.Errorf("only the cluster knows its path %s", path)
		s.mayRead(r, folder)
	case !within(s.folder, folder) || !exists(folder):
		r.problem = fmt.Errorf("the folder %s %w", path, errElsewhere)
	default:
		r.path = folder
	}
	return r.path != ""
}
