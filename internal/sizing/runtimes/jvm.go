package runtimes

import (
	"regexp"
	"slices"
)

var jvmWord = regexp.MustCompile(`(?i)(^|[^a-z])(java|jvm|(open)?jdk|jre|temurin|corretto|tomcat|catalina|jetty|wildfly|spring|jar)([^a-z]|$)`)

// LooksLikeJVM guesses from the image of a container, its command line and the names of its variables.
func LooksLikeJVM(texts ...string) bool { return slices.ContainsFunc(texts, jvmWord.MatchString) }
