package runtimes

import (
	"regexp"
	"slices"
	"strings"
)

var jvmWord = regexp.MustCompile(`(?i)(^|[^a-z])(java|jvm|(open)?jdk|jre|temurin|corretto|tomcat|catalina|jetty|wildfly|spring|jar)([^a-z]|$)`)

// javaProduct matches the images of common products that are written in Java, and not those of their exporters.
var javaProduct = regexp.MustCompile(`(^|/)(` + strings.Join([]string{
	`keycloak(-rhel\d+)?|elasticsearch(-oss)?|opensearch|logstash(-oss)?|solr|graylog`,
	`(cp-)?(kafka(-connect|-rest|-ui)?|zookeeper|schema-registry)|cp-server|pulsar(-all)?|activemq(-\w+)?|nifi`,
	`cassandra|neo4j|hazelcast|ignite|druid|pinot|trino|flink|spark|metabase`,
	`jenkins|nexus3|sonarqube|teamcity-server|artifactory-\w+|gerrit|jira-\w+|confluence|bitbucket|zeebe`,
}, "|") + `)([:@][^/]*)?$`)

// LooksLikeJVM guesses from the image of a container, and from its command line and the names of its variables.
func LooksLikeJVM(image string, words ...string) bool {
	return javaProduct.MatchString(image) || jvmWord.MatchString(image) || slices.ContainsFunc(words, jvmWord.MatchString)
}
