package agent

import (
	"testing"

	corev1 "k8s.io/api/core/v1"

	"github.com/plimsoll/plimsoll/internal/kubernetes/sidecar"
)

// OpenShift's anyuid refuses any seccomp profile, and the restricted standard requires one.
func TestTheSidecarHasASeccompProfileOnlyIfTheWorkloadHasOne(t *testing.T) {
	profile := &corev1.SeccompProfile{Type: corev1.SeccompProfileTypeRuntimeDefault}
	for name, c := range map[string]struct {
		pod       *corev1.PodSecurityContext
		container *corev1.SecurityContext
		want      bool
	}{
		"no security context": {},
		"no profile":          {pod: &corev1.PodSecurityContext{}, container: &corev1.SecurityContext{}},
		"the Pod's":           {pod: &corev1.PodSecurityContext{SeccompProfile: profile}, want: true},
		"the container's":     {container: &corev1.SecurityContext{SeccompProfile: profile}, want: true},
	} {
		own := mayRead(c.pod, corev1.Container{SecurityContext: c.container}, sidecar.User{UID: 1000})
		if has := own.SeccompProfile != nil; has != c.want {
			t.Errorf("%s: the sidecar has the profile %v", name, own.SeccompProfile)
		}
	}
}
