package deployed

import (
	"regexp"
	"slices"
	"strings"
)

// The values of the namespace's Secret usually win over those of the manifests, because the shared database knows only
// the former. A throwaway database starts with the values of the manifests, so this file finds the keys that belong to
// such a database.

// secretKey is one key of a Secret.
type secretKey struct{ secret, key string }

// leastPassword is the length from which a value is looked for inside other values. A shorter one may be a usual word.
const leastPassword = 8

var mentionsPassword = regexp.MustCompile(`(?i)pass|pwd|secret|token`)

// throwawayKeys returns the keys of Secrets that take their values from the manifests, even if the namespace has
// others. Those are all keys of the manifests for tests, the keys that a throwaway workload reads, and the keys that
// hold the password or the address of such a workload. A placeholder or an empty value never wins.
func (r *Reader) throwawayKeys() map[secretKey]bool {
	if len(r.next.Brought()) == 0 {
		return nil
	}
	read, passwords := r.readByThrowaways()
	redirects := r.Redirects(nil)
	dns := clusterDNS{Reader: r, services: r.next.Services()}
	isThrowaway := func(host string) bool {
		at := redirectOf(redirects, dns.localService(host))
		return at >= 0 && redirects[at].ToThrowaway()
	}
	forTests := &NextVersion{Others: r.next.ForTests}
	keys := map[secretKey]bool{}
	for _, o := range r.next.objectsOfKind(SecretKind) {
		name := o.GetName()
		secret, _ := r.next.FindSource(SecretKind, name)
		_, isForTests := forTests.Find(SecretKind, name)
		for key, value := range DataOf(secret) {
			holds := func(password string) bool {
				return value == password || (len(password) >= leastPassword && strings.Contains(value, password))
			}
			belongs := read[secretKey{name, key}] || slices.ContainsFunc(passwords, holds) ||
				slices.ContainsFunc(HostsIn(key, value, true), isThrowaway)
			keys[secretKey{name, key}] = isForTests || (belongs && isFilledIn(value))
		}
	}
	return keys
}

// readByThrowaways returns the keys of the manifests' Secrets that the throwaway workloads read, and the passwords
// that these workloads get.
func (r *Reader) readByThrowaways() (read map[secretKey]bool, passwords []string) {
	read = map[secretKey]bool{}
	for _, pod := range r.manifestSources().settingsOf(r.next.Throwaways) {
		for _, c := range pod.containers {
			for _, s := range slices.Concat(c.settings, c.files) {
				if name, isSecret := strings.CutPrefix(s.source, SecretKind+" "); isSecret {
					read[secretKey{name, s.key}] = true
				}
				if mentionsPassword.MatchString(s.name+s.key) && isFilledIn(s.value) {
					passwords = append(passwords, s.value)
				}
			}
		}
	}
	return read, passwords
}

// isFilledIn reports whether a value is neither empty nor a placeholder.
func isFilledIn(value string) bool { return value != "" && !placeholder.MatchString(value) }
