package operator

import (
	"context"
	"encoding/json"
	"maps"
	"strings"
	"time"

	batchv1 "k8s.io/api/batch/v1"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/resource"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/plimsoll/plimsoll/internal/kubernetes"
	"github.com/plimsoll/plimsoll/internal/kubernetes/agent"
	"github.com/plimsoll/plimsoll/internal/operator/api"
	"github.com/plimsoll/plimsoll/internal/operator/policy"
)

// What the Job keeps of the test, which may change or go while it runs.
const (
	claimsAnnotation   = "plimsoll.dev/claims"
	modeAnnotation     = "plimsoll.dev/mode"
	baselineAnnotation = "plimsoll.dev/baseline"
)

func jobLabels() client.MatchingLabels {
	return client.MatchingLabels{"app.kubernetes.io/managed-by": kubernetes.FieldManager, "app.kubernetes.io/component": "run"}
}

func claimsIn(job *batchv1.Job) []string {
	return strings.Split(job.Annotations[claimsAnnotation], ",")
}

// runOf is zero for a Job that no run owns.
func runOf(job *batchv1.Job) metav1.OwnerReference {
	if owner := metav1.GetControllerOf(job); owner != nil && owner.Kind == "LoadTestRun" {
		return *owner
	}
	return metav1.OwnerReference{}
}

// lostPods is how many Pods of a run may be lost. One that has a verdict ends well, whichever it is.
const lostPods = 3

func (o *operator) createJob(ctx context.Context, run *api.LoadTestRun, test *api.LoadTest) error {
	order := api.Order{Namespace: run.Namespace, Job: childName(run.Name, api.Hash(run.UID)), Run: ownerReference(run, "LoadTestRun"), Test: test.Spec,
		TemplateHash: run.Spec.TemplateHash, Allowed: o.Allow, Image: o.Image, PodTemplate: o.PodTemplate}
	order.Test.Gate.TokenSHA256 = ""
	order.Unapproved = run.Spec.TemplateHash != "" || run.Spec.Trigger == byImage
	if err := o.fitTime(ctx, &order); err != nil {
		return err
	}
	annotations := map[string]string{claimsAnnotation: strings.Join(claimsOf(test), ","), modeAnnotation: string(test.Spec.Mode)}
	runs, err := o.runsOf(ctx, test)
	if i := lastGood(runs); i >= 0 && test.Spec.Mode == api.Check {
		order.Baseline, annotations[baselineAnnotation] = runs[i].Status.Report, runs[i].Name
	}
	if err != nil {
		return err
	}
	pod, err := podOf(order, o.cluster.Undisturbed(ctx, run.Namespace))
	if err != nil {
		return err
	}
	return o.Create(ctx, &batchv1.Job{
		ObjectMeta: metav1.ObjectMeta{Namespace: run.Namespace, Name: order.Job, Labels: jobLabels(), Annotations: annotations,
			OwnerReferences: []metav1.OwnerReference{order.Run},
			Finalizers:      []string{metav1.FinalizerDeleteDependents}}, // also the Job of a deleted run outlasts its load
		Spec: batchv1.JobSpec{Suspend: new(true), BackoffLimit: new(int32(lostPods)), PodReplacementPolicy: new(batchv1.Failed),
			ActiveDeadlineSeconds: new(int64((2*order.Test.MaxTime() + 30*time.Minute).Seconds())), Template: pod},
	})
}

// fitTime sets the time for the trials by the scenario file, so that the Pod and the deadline of its Job agree.
func (o *operator) fitTime(ctx context.Context, order *api.Order) error {
	var files corev1.ConfigMap
	if err := o.live.Get(ctx, client.ObjectKey{Namespace: order.Namespace, Name: order.Test.ConfigMap}, &files); err != nil {
		return client.IgnoreNotFound(err)
	}
	if file, mistakes := o.Allow.Check(order.Namespace, order.Test, policy.FilesOf(&files)); mistakes == nil { // else the Pod names them
		order.Test.MaxMinutes = int(policy.MaxTime(order.Test, file).Minutes())
	}
	return nil
}

// podOf has one container that runs the session. For a pull request, the user's image and the last word follow that one.
func podOf(order api.Order, undisturbed map[string]string) (corev1.PodTemplateSpec, error) {
	text, err := json.Marshal(order)
	if err != nil {
		return corev1.PodTemplateSpec{}, err
	}
	argument := strings.ReplaceAll(string(text), "$", `\u0024`) // the kubelet would replace $(NAME) by a value of a Secret
	const program, account = "/program", "/var/run/secrets/kubernetes.io/serviceaccount"
	spec := agent.Restricted(corev1.Container{
		Image: order.Image, Env: []corev1.EnvVar{{Name: "HOME", Value: "/tmp"}},
		Resources: corev1.ResourceRequirements{
			Requests: corev1.ResourceList{corev1.ResourceCPU: resource.MustParse("50m"), corev1.ResourceMemory: resource.MustParse("128Mi")},
			Limits:   corev1.ResourceList{corev1.ResourceCPU: resource.MustParse("500m"), corev1.ResourceMemory: resource.MustParse("512Mi")}},
	})
	volumes := map[string]bool{}
	step := func(name string, args []string, mounts ...corev1.VolumeMount) corev1.Container {
		c := *spec.Containers[0].DeepCopy()
		c.Name, c.Args, c.VolumeMounts = name, args, mounts
		for _, m := range mounts {
			if !volumes[m.Name] && m.MountPath != account {
				spec.Volumes = append(spec.Volumes, corev1.Volume{Name: m.Name, VolumeSource: corev1.VolumeSource{EmptyDir: &corev1.EmptyDirVolumeSource{}}})
			}
			volumes[m.Name] = true
		}
		return c
	}
	token, tmp := corev1.VolumeMount{Name: "token", MountPath: account, ReadOnly: true}, corev1.VolumeMount{Name: "tmp", MountPath: "/tmp"}
	shared, installed := corev1.VolumeMount{Name: "shared", MountPath: api.Shared}, corev1.VolumeMount{Name: "program", MountPath: program}
	last := step(agent.Container, []string{"agent", "run", argument}, token, tmp, shared)
	last.EnvFrom = fromSecret(api.ValuesSecret, api.ValuesPrefix)
	if image := order.Test.PullRequest.Image; image != "" {
		propose := step("propose", []string{"agent", "propose", argument}, corev1.VolumeMount{Name: "checkout", MountPath: "/tmp"}, shared, installed)
		propose.Image, propose.Command, propose.EnvFrom = image, []string{program + "/plimsoll"}, fromSecret(api.GitSecret, "")
		last.Name = "session"
		spec.InitContainers = []corev1.Container{step("program", []string{"agent", "install", program}, installed), last, propose}
		last = step(agent.Container, []string{"agent", "finish", argument}, token, tmp, shared)
	}
	spec.Containers, spec.Volumes = []corev1.Container{last}, append(spec.Volumes, tokenVolume(token.Name))
	spec.ServiceAccountName, spec.AutomountServiceAccountToken, spec.TerminationGracePeriodSeconds = api.Account, new(false), new(int64(60))
	labels := jobLabels()
	labels["sidecar.istio.io/inject"] = "false"
	annotations := map[string]string{"linkerd.io/inject": "disabled"}
	maps.Copy(annotations, undisturbed)
	return agent.PodTemplate(order.PodTemplate).Merge(corev1.PodTemplateSpec{
		ObjectMeta: metav1.ObjectMeta{Labels: labels, Annotations: annotations}, Spec: spec})
}

func fromSecret(name, prefix string) []corev1.EnvFromSource {
	return []corev1.EnvFromSource{{Prefix: prefix,
		SecretRef: &corev1.SecretEnvSource{LocalObjectReference: corev1.LocalObjectReference{Name: name}, Optional: new(true)}}}
}

// tokenVolume is what the cluster would give to all containers, the user's too.
func tokenVolume(name string) corev1.Volume {
	return corev1.Volume{Name: name, VolumeSource: corev1.VolumeSource{Projected: &corev1.ProjectedVolumeSource{Sources: []corev1.VolumeProjection{
		{ServiceAccountToken: &corev1.ServiceAccountTokenProjection{Path: "token"}},
		{ConfigMap: &corev1.ConfigMapProjection{LocalObjectReference: corev1.LocalObjectReference{Name: "kube-root-ca.crt"}}},
	}}}}
}
