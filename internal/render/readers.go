package render

import (
	"cmp"
	"errors"
	"fmt"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"github.com/plimsoll/plimsoll/internal/lists"
)

// Unknown stands for a part of a name or a path that only the cluster knows.
const Unknown = "*"

var (
	Placeholder = regexp.MustCompile(`(?s)\{\{.*?\}\}|<<.*?>>|\$\{.*?\}|\$ARGOCD_\w+`)
	pathWord    = regexp.MustCompile(`(?:[pP]ath|chart)["']?: *["']?([\w.*/-]+)|([\w.*-]*(?:/[\w.*/-]+|\.ya?ml))`)
)

// Glob matches a whole path with slashes. As in Argo CD, a star also matches slashes, and {a,b} is a choice.
func Glob(pattern string) func(string) bool {
	quoted := strings.NewReplacer(`\*\*/`, ".*", `\*`, ".*", `\?`, ".", `\{`, "(", `\}`, ")", ",", "|", `\[!`, "[^", `\[`, "[", `\]`, "]")
	compiled, err := regexp.Compile("^(" + quoted.Replace(regexp.QuoteMeta(pattern)) + ")$")
	return func(path string) bool { return path == pattern || err == nil && compiled.MatchString(path) }
}

// matching returns the files and folders of the checkout that a path with placeholders may mean.
func (c *Checkout) matching(pattern string) []string {
	if name := c.Name(pattern); !Varies(name) && (!strings.ContainsAny(name, "?[{") || Exists(pattern)) {
		return []string{pattern}
	}
	matches := Glob(filepath.ToSlash(Placeholder.ReplaceAllString(c.Name(pattern), Unknown)))
	return lists.Filter(c.paths, func(path string) bool { return matches(filepath.ToSlash(c.Name(path))) })
}

// filesLike is matching for a pattern in which only two stars match slashes.
func (c *Checkout) filesLike(pattern string) []string {
	return slices.DeleteFunc(c.matching(pattern), func(path string) bool {
		matches, _ := filepath.Match(c.Name(pattern), c.Name(path)) // a bad pattern is a plain name
		return !matches && path != pattern && !strings.Contains(pattern, "**")
	})
}

// Varies reports whether a path or a name has a part that is not known.
func Varies(path string) bool {
	return strings.Contains(path, Unknown) || Placeholder.MatchString(path)
}

// mayRead notes all that r reads if it deploys a path with placeholders.
func (s *Search) mayRead(r *Root, pattern string) {
	reads, last := map[string]bool{}, ""
	for _, match := range s.matching(pattern) {
		if !Within(s.Folder, match) || last != "" && Within(last, match) {
			continue
		}
		if s.Kustomizations[match] != nil || isChart(match) || isFile(match) {
			s.Collect(match, reads)
			continue
		}
		last = match
		for _, path := range s.under(match) {
			s.Collect(path, reads)
		}
	}
	for path := range reads {
		r.mayRead(path)
	}
}

// mayReadNamed notes each path in a text that can't be rendered, such as a template. Its paths begin at folder.
func (s *Search) mayReadNamed(r *Root, folder, content string) {
	seen := map[string]bool{}
	for _, m := range pathWord.FindAllStringSubmatch(content+"\n"+Placeholder.ReplaceAllString(content, Unknown), -1) {
		// Stars and slashes alone are a path only after a key that says so.
		if name := m[1] + m[2]; !seen[name] && (strings.Trim(name, "*/.") != "" || strings.Trim(m[1], "/") != "") {
			seen[name] = true
			s.mayRead(r, filepath.Join(folder, name))
			if isYAML(name) && folder == s.Folder { // files of values are named from their chart
				s.mayRead(r, filepath.Join(folder, Unknown, strings.TrimLeft(strings.TrimPrefix(name, "values/"), "./")))
			}
		}
	}
}

// opaqueTops are the files that deploy in a way that is not rendered, and the links: nothing tells who deploys through a link.
func (s *Search) opaqueTops() (all []*Root) {
	add := func(path string, problem error) *Root {
		all = append(all, &Root{Path: path, Address: fmt.Sprint(path, " unread ", len(all)), Reads: map[string]bool{}, Problem: problem})
		return all[len(all)-1]
	}
	for path, problem := range s.opaque {
		switch content, err := Edits(nil).Read(path); {
		case err != nil:
			s.mayRead(add(path, problem), filepath.Join(s.Folder, Unknown))
		case errors.Is(problem, ErrHelmfile), isKustomization(filepath.Base(path)):
			s.mayReadNamed(add(path, problem), filepath.Dir(path), string(content))
		default:
			s.mayReadNamed(add(path, problem), s.Folder, string(content))
		}
	}
	for _, k := range s.Kustomizations {
		for _, name := range Texts(slices.Concat(List(k.Fields, "resources"), List(k.Fields, "bases"), List(k.Fields, "components"))) {
			address, _, _ := strings.Cut(strings.Replace(name, ".git/", "/", 1), "?")
			for _, remote := range s.Where.Remotes {
				if _, path, own := strings.Cut(address, "/"+repositoryName(remote)+"/"); own && remoteName.MatchString(name) {
					s.mayRead(add(k.File, errors.New("it names this repository by its address")), filepath.Join(s.Folder, path))
				}
			}
		}
	}
	for link, target := range s.links {
		if !Within(target, link) {
			r := add(link, fmt.Errorf("it is a link to %s", s.Name(target)))
			for _, path := range append(s.under(target), target) {
				r.Reads[path] = false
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
func (s *Search) elsewhere(address string) bool {
	own := func(remote string) bool { return repositoryName(remote) == repositoryName(address) }
	named := func(remote string) bool { return s.repositories[repositoryName(remote)] }
	return address != "" && !Varies(address) && slices.ContainsFunc(s.Where.Remotes, named) && !slices.ContainsFunc(s.Where.Remotes, own)
}

var errElsewhere = errors.New("is not in this checkout")

// locate gives r the folder that its carrier names in a repository, or else a problem.
func (s *Search) locate(r *Root, repository, path string) (ok bool) {
	switch folder := filepath.Join(s.Folder, path); {
	case s.elsewhere(repository):
		r.Problem = fmt.Errorf("the folder %s of %s %w", cmp.Or(path, "."), repositoryName(repository), errElsewhere)
		if folder != s.Folder && !Varies(path) { // the address may be an earlier name of this repository
			s.mayRead(r, folder)
		}
	case Varies(path):
		r.Problem = fmt.Errorf("only the cluster knows its path %s", path)
		s.mayRead(r, folder)
	case !Within(s.Folder, folder) || !Exists(folder):
		r.Problem = fmt.Errorf("the folder %s %w", path, errElsewhere)
	default:
		r.Path = folder
	}
	return r.Path != ""
}
