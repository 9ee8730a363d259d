package kubernetes

import (
	"cmp"
	"context"
	"crypto/tls"
	"fmt"
	"io"
	"net"
	"net/http"
	"slices"
	"strconv"
	"strings"
	"sync"
	"time"

	core "k8s.io/api/core/v1"
	meta "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/labels"
	"k8s.io/apimachinery/pkg/util/intstr"
	"k8s.io/cli-runtime/pkg/genericclioptions"
	"k8s.io/client-go/tools/portforward"
	"k8s.io/client-go/transport/spdy"
	"k8s.io/streaming/pkg/httpstream"
)

// Forward connects to a port of a Pod, as kubectl port-forward does. The API server's proxy would time out in private clusters.
func (c *Client) Forward(ctx context.Context, pod *core.Pod, port int) (net.Conn, error) {
	var connection net.Conn
	done := make(chan error)
	go func() { // client-go dials without a context
		var err error
		connection, err = c.forward(pod, port)
		select {
		case done <- err:
		case <-ctx.Done():
			if err == nil {
				_ = connection.Close()
			}
		}
	}()
	select {
	case err := <-done:
		return connection, err
	case <-ctx.Done():
		return nil, ctx.Err()
	}
}

func (c *Client) forward(pod *core.Pod, port int) (net.Conn, error) {
	address := c.Typed.CoreV1().RESTClient().Post().Namespace(pod.Namespace).Resource("pods").Name(pod.Name).SubResource("portforward").URL()
	modern, err := portforward.NewSPDYOverWebsocketDialerForStreaming(address, c.Config)
	if err != nil {
		return nil, err
	}
	transport, upgrader, err := spdy.RoundTripperFor(c.Config)
	if err != nil {
		return nil, err
	}
	older := spdy.NewDialerForStreaming(upgrader, &http.Client{Transport: transport}, http.MethodPost, address)
	tunnel, _, err := portforward.NewFallbackDialerForStreaming(modern, older, needsSPDY).Dial(portforward.PortForwardProtocolV1Name)
	if err != nil {
		return nil, fmt.Errorf("forward port %d of Pod %s: %w", port, pod.Name, err)
	}
	var data httpstream.Stream
	for _, kind := range []string{core.StreamTypeError, core.StreamTypeData} { // the kubelet waits for both
		headers := http.Header{}
		headers.Set(core.StreamType, kind)
		headers.Set(core.PortHeader, strconv.Itoa(port))
		headers.Set(core.PortForwardRequestIDHeader, "0")
		if data, err = tunnel.CreateStream(headers); err != nil {
			_ = tunnel.Close()
			return nil, fmt.Errorf("forward port %d of Pod %s: %w", port, pod.Name, err)
		}
		if kind == core.StreamTypeError {
			go func(problems io.Reader) { _, _ = io.Copy(io.Discard, problems) }(data) // the data then ends too
		}
	}
	near, far := net.Pipe()
	go func() { _, _ = io.Copy(far, data); _ = far.Close() }()
	go func() { _, _ = io.Copy(data, far); _ = data.Reset(); _ = tunnel.Close() }()
	return near, nil
}

// Services sends a request for NAME.NAMESPACE:PORT to a Pod of that Service, through a port-forward. It connects when it is first used.
func Services(flags *genericclioptions.ConfigFlags) http.RoundTripper {
	client := sync.OnceValues(func() (*Client, error) { return New(flags) })
	dial := func(ctx context.Context, _, address string) (net.Conn, error) {
		c, err := client()
		if err != nil {
			return nil, err
		}
		host, port, _ := net.SplitHostPort(address) // net/http has joined them
		name, namespace, _ := strings.Cut(host, ".")
		service, err := c.Typed.CoreV1().Services(cmp.Or(namespace, c.Namespace)).Get(ctx, name, meta.GetOptions{})
		if err != nil {
			return nil, err
		}
		pod, target, err := c.Backend(ctx, service, port)
		if err != nil {
			return nil, err
		}
		return c.Forward(ctx, pod, target)
	}
	// The API server has chosen the Pod and protects the way there, so the Pod's own certificate proves no more.
	unchecked := &tls.Config{InsecureSkipVerify: true}
	return &http.Transport{IdleConnTimeout: time.Minute, DialContext: dial, TLSClientConfig: unchecked}
}

// Backend is the first Ready Pod of a Service, and the port there. 80, which a URL leaves out, may stand for the Service's first port.
func (c *Client) Backend(ctx context.Context, s *core.Service, port string) (*core.Pod, int, error) {
	at := slices.IndexFunc(s.Spec.Ports, func(p core.ServicePort) bool { return strconv.Itoa(int(p.Port)) == port })
	if at < 0 && port != "80" || len(s.Spec.Ports) == 0 || len(s.Spec.Selector) == 0 {
		return nil, 0, fmt.Errorf("the Service %s has no port %s, or selects no Pods", s.Name, port)
	}
	chosen := s.Spec.Ports[max(at, 0)]
	pods, err := c.Typed.CoreV1().Pods(s.Namespace).List(ctx, meta.ListOptions{LabelSelector: labels.SelectorFromSet(s.Spec.Selector).String()})
	if err != nil {
		return nil, 0, err
	}
	for _, pod := range pods.Items {
		if Serves(&pod) {
			return &pod, cmp.Or(PortOf(pod.Spec, chosen.TargetPort), int(chosen.Port)), nil
		}
	}
	return nil, 0, fmt.Errorf("the Service %s has no Ready Pod", s.Name)
}

// PortOf returns 0 if no container has a port of that name.
func PortOf(spec core.PodSpec, p intstr.IntOrString) int {
	if p.Type == intstr.Int {
		return p.IntValue()
	}
	for _, c := range LongRunning(spec) {
		for _, x := range c.Ports {
			if x.Name == p.StrVal {
				return int(x.ContainerPort)
			}
		}
	}
	return 0
}

// Serves is true if a Pod is Ready, and stays.
func Serves(pod *core.Pod) bool {
	return !Leaving(pod) && Condition(pod, core.PodReady, core.ConditionTrue) != nil
}
