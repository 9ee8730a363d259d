package deployed

import (
	"cmp"
	"context"
	"maps"
	"regexp"
	"slices"
	"strings"

	core "k8s.io/api/core/v1"
	meta "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/plimsoll/plimsoll/internal/allow"
	"github.com/plimsoll/plimsoll/internal/lists"
)

// This file finds the dependencies that a program reaches without a host in its settings, because its SDK knows the
// host: the queues, buckets, vaults and identities of a cloud.

// cloudSign is a way in which a setting shows a dependency without a host.
type cloudSign struct {
	what string
	// name matches the name of the setting, in the form that nameInWords returns, and value matches its value.
	name, value *regexp.Regexp
	// endpoint matches the name or the URL of a setting that points the SDK at a server, such as MinIO. The host of
	// that server then decides whether the dependency is shared.
	endpoint *regexp.Regexp
}

// newCloudSign compiles the patterns without regard to case. An empty pattern matches nothing.
func newCloudSign(what, name, value, endpoint string) cloudSign {
	compile := func(pattern string) *regexp.Regexp { return regexp.MustCompile("(?i)" + cmp.Or(pattern, `\b\B`)) }
	return cloudSign{what, compile(name), compile(value), compile(endpoint)}
}

// These two kinds of dependency can also come from a label or an annotation.
const (
	aVault         = "a vault"
	aCloudIdentity = "a cloud identity"
)

const (
	cloudQueues = `sqs|sns|pub.?sub|service.?bus|event.?hubs?|kinesis|nats|pulsar`
	awsEndpoint = `aws.?endpoint|localstack`
)

// cloudSigns are tried in this order, and the first one that matches a setting decides.
var cloudSigns = []cloudSign{
	newCloudSign("a queue", `\b(`+cloudQueues+`)\b.*\b(queue|topic|sub|subscription|stream|name)s?( id)?$`,
		`\barn:aws[\w-]*:(sqs|sns|kinesis):|\bprojects/[^/\s]+/(subscriptions|topics)/|\b(sqs|gcppubsub)://`,
		cloudQueues+`|`+awsEndpoint),
	newCloudSign("a queue", `\b(queue|topic|subscription) (name|id)$`, "",
		`redis|valkey|amqp|rabbit|kafka|broker|`+cloudQueues+`|`+awsEndpoint),
	newCloudSign("a bucket", `\bbucket( name)?$|\bazure (\w+ )*(storage account|container)( name)?$`,
		`\b(s3[an]?|gc?s|az|azure|azblob)://[\w$]|\barn:aws[\w-]*:s3:`,
		`s3|minio|azurite|storage.?(endpoint|emulator)|influx|couchbase|`+awsEndpoint),
	newCloudSign(aVault, `^vault (hashicorp com agent inject secret|security banzaicloud io)|\bkey ?vault name$`,
		`\bvault:[a-z][\w.-]*/|\b(vault|op|sm|berglas|ref\+\w+)://|@Microsoft\.KeyVault|@azurekeyvault|`+
			`\b(aws|jdbc)-(secretsmanager|parameterstore):|\barn:aws[\w-]*:(secretsmanager|ssm):|`+
			`\bprojects/[^/\s]+/secrets/`, ""),
	newCloudSign(aCloudIdentity, `^(aws access key id|aws role arn|google application credentials|`+
		`azure client secret|eks amazonaws com role arn|iam amazonaws com role|iam gke io gcp service account|`+
		`azure workload identity|aadpodidbinding)\b`, "", `s3|minio|sqs|dynamo|emulator|`+awsEndpoint),
	newCloudSign("a cloud resource", `\bdynamo ?(db)? (\w+ )*table( name)?$|\b(spanner|bigtable) instance( id)?$`,
		`\barn:aws[\w-]*:[\w-]+:|\bprojects/[^/\s]+/(locations|instances|databases)/`, `dynamo|emulator|`+awsEndpoint),
}

// cloudDependency returns what the setting with this name and value stands for, such as "a bucket", or "". endpoints
// are the settings of the same container that name a host.
func cloudDependency(name, value, endpoints string) string {
	if strings.Trim(value, `0123456789"' `) == "" || value == "false" {
		return ""
	}
	words := nameInWords(name)
	sign, found := lists.Find(cloudSigns, func(s cloudSign) bool {
		return s.name.MatchString(words) || s.value.MatchString(value)
	})
	if !found || sign.endpoint.MatchString(endpoints) {
		return ""
	}
	return sign.what
}

// inCloud returns a dependency such as bucket/UPLOADS. what is like "a bucket", and where like " in volume data".
func inCloud(what, name, where string) allow.Dependency {
	return unnamedDependency(what[strings.LastIndexByte(what, ' ')+1:], name, what+where)
}

// cloudDependencies returns each dependency without a host in the settings and volumes of the Pod.
func (p PodSettings) cloudDependencies() (all []allow.Dependency) {
	endpoints := map[string]string{}
	for _, h := range p.namedHosts() {
		scheme, _, _ := strings.Cut(upTo(h.setting.value, "\n"), ":")
		endpoints[h.setting.container] += " " + h.setting.name + " " + scheme + " " + h.name
	}
	for _, c := range p.containers {
		for _, s := range slices.Concat(c.settings, c.files) {
			for line := range strings.Lines(s.value) {
				name := s.name
				value := strings.TrimSpace(line)
				if s.volume != "" && line != s.value && !strings.ContainsAny(value, ":=/") {
					continue // most lines of a large file
				}
				if m := fileLine.FindStringSubmatch(value); m != nil && s.volume != "" {
					name = m[1]
				}
				what := cloudDependency(name, value, endpoints[c.Name])
				if what != "" && !ignoredLine.MatchString(value) {
					all = append(all, inCloud(what, name, " in "+s.String()))
				}
			}
		}
	}
	for _, v := range p.Volumes {
		if v.CSI != nil && v.CSI.Driver == vaultDriver {
			all = append(all, inCloud(aVault, v.Name, " in volume "+v.Name))
		} else if v.CSI != nil && bucketDriver.MatchString(v.CSI.Driver) {
			all = append(all, inCloud("a bucket", v.Name, " in volume "+v.Name))
		}
	}
	return all
}

// bucketDriver matches the CSI drivers that mount a bucket.
var bucketDriver = regexp.MustCompile(`^(gcsfuse|s3|blob)\.csi\.`)

// IsCloudIdentity reports whether a label or an annotation with this key gives a Pod an identity in a cloud.
func IsCloudIdentity(key string) bool { return cloudDependency(key, "true", "") == aCloudIdentity }

// cloudOfMetadata returns each identity and vault that the labels and annotations of an object give.
func cloudOfMetadata(o meta.ObjectMeta, owner string) (all []allow.Dependency) {
	for _, marks := range []map[string]string{o.Labels, o.Annotations} {
		for _, key := range slices.Sorted(maps.Keys(marks)) {
			if what := cloudDependency(key, marks[key], ""); what == aVault || what == aCloudIdentity {
				all = append(all, inCloud(what, strings.ToLower(owner), " of "+owner))
			}
		}
	}
	return all
}

// cloudDependencies returns the dependencies without a host of all Pods of the test. pods begins with the copy's.
func (r *Reader) cloudDependencies(ctx context.Context, pods []PodSettings) (all []allow.Dependency) {
	for _, p := range pods {
		all = append(all, p.cloudDependencies()...)
	}
	all = append(all, cloudOfMetadata(r.Template().ObjectMeta, "the Pod")...)
	accounts := []string{AccountOf(pods[0].PodSpec)}
	for _, t := range r.next.Brought() {
		if t.GetKind() != Job.Name { // a throwaway Pod has no identity but that of the default account
			accounts = lists.AppendNew(accounts, defaultAccount)
			continue
		}
		all = append(all, cloudOfMetadata(t.Pod().ObjectMeta, t.Name)...)
		accounts = lists.AppendNew(accounts, AccountOf(t.Pod().Spec))
	}
	for _, name := range accounts {
		all = append(all, cloudOfMetadata(r.accountMetadata(ctx, name), "ServiceAccount "+name)...)
	}
	return all
}

const defaultAccount = "default"

// AccountOf returns the name of the ServiceAccount that the Pod asks for.
func AccountOf(pod core.PodSpec) string {
	//lint:ignore SA1019 manifests may still use the old field, and the API server accepts it
	return cmp.Or(pod.ServiceAccountName, pod.DeprecatedServiceAccount, defaultAccount)
}

// accountMetadata returns the metadata of the namespace's ServiceAccount, which is empty if it can't be read. Without a
// cluster, the account of the manifests stands in.
func (r *Reader) accountMetadata(ctx context.Context, name string) meta.ObjectMeta {
	if r.cluster == nil {
		account, _ := r.next.Find("ServiceAccount", name)
		return meta.ObjectMeta{Annotations: account.GetAnnotations()}
	}
	account, err := r.cluster.Typed.CoreV1().ServiceAccounts(r.original.Namespace).Get(ctx, name, meta.GetOptions{})
	if err != nil {
		return meta.ObjectMeta{}
	}
	return account.ObjectMeta
}
