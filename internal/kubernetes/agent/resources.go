package agent

import (
	"context"
	"fmt"
	"math"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/resource"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/plimsoll/plimsoll/internal/kubernetes"
	"github.com/plimsoll/plimsoll/internal/lists"
	"github.com/plimsoll/plimsoll/scenarios"
)

// Needs of the agents. They have limits because a quota may demand them, and a LimitRange's default may be below the
// request.
func readerNeeds() corev1.ResourceRequirements { return needs("20m", "100m", "64Mi", "128Mi") }
func guardNeeds() corev1.ResourceRequirements  { return needs("10m", "100m", "48Mi", "128Mi") }

// Hits a second that one large load Pod sends in time (docs/internals/load.md): HTTP/1.1 and HTTP/2 in the clear; the same over TLS, and
// gRPC, whose servers want a second write for each call; and what the event loop does not send, or has to decode.
const (
	mostPlain  = 20000
	mostSecure = 10000
	mostOthers = 5000
)

// LoadSize says which Pods share a load.
type LoadSize struct {
	Pods  int  // 0: 1
	Large bool // each may use 2 CPUs, not 1
	// CPURequest is that of each Pod. Its limit is far higher, so the Pod uses the node's spare CPU if it needs more.
	CPURequest scenarios.MilliCPU
}

// The CPU request of a load Pod grows with its rate, from leastCPU to fullCPU at the highest rate of one Pod. What
// another load tool needs is not known, so the Pod of such a tool requests at least commandCPU.
const (
	leastCPU   scenarios.MilliCPU = 50
	commandCPU scenarios.MilliCPU = 250
	fullCPU    scenarios.MilliCPU = 1000
)

// SizeFor is what a load of that many hits a second needs. pods sets how many share it; 0: as many as it takes, and one
// for a command.
func SizeFor(t scenarios.Traffic, rate float64, pods int) LoadSize {
	most := float64(mostPlain)
	switch {
	case t.FollowRedirects || len(t.Command) > 0 || t.Decodes() || t.Queue != nil:
		most = mostOthers
	case strings.HasPrefix(t.URL, "https:") || t.Protocol == scenarios.GRPCP:
		most = mostSecure
	}
	if pods == 0 {
		pods = 1
		if len(t.Command) == 0 && t.Queue == nil {
			pods = max(int(math.Ceil(rate/most)), 1)
		}
	}
	share := min(rate/float64(pods)/most, 1)
	request := max(scenarios.MilliCPU(math.Ceil(share*float64(fullCPU))), leastCPU)
	if len(t.Command) > 0 {
		request = max(request, commandCPU)
	}
	return LoadSize{Pods: pods, Large: share > 0.25, CPURequest: request}
}

func (s LoadSize) needs() corev1.ResourceRequirements {
	request := fmt.Sprintf("%dm", int64(max(s.CPURequest, leastCPU)))
	if s.Large {
		return needs(request, "2", "256Mi", "1Gi")
	}
	return needs(request, "1", "128Mi", "512Mi")
}

// AtMost is the sum of the limits of a run's own Pods.
func AtMost(load LoadSize) corev1.ResourceList {
	sum := corev1.ResourceList{}
	for _, r := range append(slices.Repeat([]corev1.ResourceRequirements{load.needs()}, load.Pods), readerNeeds(), guardNeeds()) {
		for name, amount := range r.Limits {
			total := sum[name]
			total.Add(amount)
			sum[name] = total
		}
	}
	return sum
}

func needs(cpu, cpuLimit, memory, memoryLimit string) corev1.ResourceRequirements {
	list := func(cpu, memory string) corev1.ResourceList {
		return corev1.ResourceList{corev1.ResourceCPU: resource.MustParse(cpu), corev1.ResourceMemory: resource.MustParse(memory)}
	}
	return corev1.ResourceRequirements{Requests: list(cpu, memory), Limits: list(cpuLimit, memoryLimit)}
}

// limitRanges are those for one container. Without the right to see them the API server says what it refuses.
func limitRanges(ctx context.Context, c *kubernetes.Client, namespace string) []corev1.LimitRangeItem {
	list, err := c.Typed.CoreV1().LimitRanges(namespace).List(ctx, metav1.ListOptions{})
	if err != nil {
		return nil
	}
	var all []corev1.LimitRangeItem
	for _, l := range list.Items {
		all = append(all, l.Spec.Limits...)
	}
	return lists.Filter(all, func(item corev1.LimitRangeItem) bool {
		return item.Type == corev1.LimitTypeContainer || item.Type == corev1.LimitTypePod
	})
}

// fit changes r as little as the LimitRanges demand.
func fit(r corev1.ResourceRequirements, ranges []corev1.LimitRangeItem) corev1.ResourceRequirements {
	r = *r.DeepCopy()
	for _, item := range ranges {
		for name, request := range r.Requests {
			limit, limited := r.Limits[name]
			if most, ok := item.Max[name]; ok && limited && limit.Cmp(most) > 0 {
				limit = most
			}
			if least, ok := item.Min[name]; ok {
				request, limit = larger(request, least), larger(limit, least)
			}
			if ratio, ok := item.MaxLimitRequestRatio[name]; ok && limited {
				// Rounded up, also for memory: a millibyte is no byte.
				part := resource.NewQuantity(int64(limit.AsApproximateFloat64()/ratio.AsApproximateFloat64())+1, limit.Format)
				if name == corev1.ResourceCPU {
					part = resource.NewMilliQuantity(int64(1000*limit.AsApproximateFloat64()/ratio.AsApproximateFloat64())+1, limit.Format)
				}
				request = larger(request, *part)
			}
			if limited {
				r.Limits[name] = limit
				if request.Cmp(limit) > 0 {
					request = limit
				}
			}
			r.Requests[name] = request
		}
	}
	return r
}

func larger(a, b resource.Quantity) resource.Quantity {
	if a.Cmp(b) < 0 {
		return b
	}
	return a
}
