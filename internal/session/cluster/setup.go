package cluster

import (
	"context"
	"fmt"
	"slices"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/plimsoll/plimsoll/deploy"
	"github.com/plimsoll/plimsoll/internal/kubernetes"
	"github.com/plimsoll/plimsoll/internal/kubernetes/agent"
	"github.com/plimsoll/plimsoll/internal/kubernetes/snapshot"
)

// account is a ServiceAccount of the Pods that a run makes, with the ClusterRole of deploy/rbac.yaml that it gets.
type account struct {
	name, role string
	// clusterWide: the role is about nodes, which are in no namespace.
	clusterWide bool
}

func readerAccount() account { return account{agent.ReaderAccount, "plimsoll-kubelets", true} }
func guardAccount() account  { return account{agent.GuardAccount, "plimsoll-guard", false} }

// binding is the name of what grants the role.
func (a account) binding(namespace string) string {
	if a.clusterWide {
		return a.role + "-" + namespace
	}
	return a.role
}

// manifests are the ServiceAccount and its binding.
func (a account) manifests(namespace string) string {
	kind, within := "RoleBinding", namespace
	if a.clusterWide {
		kind, within = "ClusterRoleBinding", ""
	}
	return fmt.Sprintf(`
---
apiVersion: v1
kind: ServiceAccount
metadata: {name: %[1]s, namespace: %[2]q}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: %[3]s
metadata: {name: %[4]s, namespace: %[5]q}
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: ClusterRole, name: %[6]s}
subjects: [{kind: ServiceAccount, name: %[1]s, namespace: %[2]q}]
`, a.name, namespace, kind, a.binding(namespace), within, a.role)
}

// readerCommands set up the reader by hand.
func readerCommands(c kubernetes.Context, namespace string) string {
	a := readerAccount()
	return fmt.Sprintf(`    kubectl create clusterrole %[3]s --verb=get --resource=nodes/metrics%[5]s
    kubectl -n %[1]s create serviceaccount %[2]s%[5]s
    kubectl create clusterrolebinding %[4]s --clusterrole=%[3]s --serviceaccount=%[1]s:%[2]s%[5]s`, namespace, a.name, a.role, a.binding(namespace), c.Flags(""))
}

// whyNoAccount is empty if the namespace has the ServiceAccount.
func (r *Run) whyNoAccount(ctx context.Context, namespace, name string) string {
	_, err := r.client.Typed.CoreV1().ServiceAccounts(namespace).Get(ctx, name, metav1.GetOptions{})
	switch {
	case err == nil:
		return ""
	case apierrors.IsNotFound(err):
		return fmt.Sprintf("namespace %s has no ServiceAccount %s; --setup creates it", namespace, name)
	}
	return err.Error()
}

// setUp makes the accounts in a namespace, after asking. It leaves existing ones as they are.
func (r *Run) setUp(ctx context.Context, namespace string) error {
	reader, guard := readerAccount(), guardAccount()
	all, err := snapshot.Documents("rbac.yaml", []byte(deploy.RBAC+reader.manifests(namespace)+guard.manifests(namespace)))
	if err != nil {
		return err
	}
	all = slices.DeleteFunc(all, func(o unstructured.Unstructured) bool {
		return o.GetKind() == "ClusterRole" && o.GetName() != reader.role && o.GetName() != guard.role
	})
	text := fmt.Sprintf("Set-up for namespace %s: a reader of the kubelets' counters, and a guard that restores workloads after --live", namespace)
	for _, o := range all {
		text += fmt.Sprintf("\n  creates  %s %s", o.GetKind(), o.GetName())
	}
	r.Tell.Notice(text)
	if err := r.Confirm(ctx); err != nil {
		return err
	}
	for _, o := range all {
		if err := create(ctx, r.client, o); err != nil {
			return fmt.Errorf("--setup: create %s %s: %w\n  Ask an administrator of the cluster to run the same command once with --setup",
				o.GetKind(), o.GetName(), err)
		}
	}
	return nil
}

func create(ctx context.Context, client *kubernetes.Client, o unstructured.Unstructured) error {
	kind := o.GroupVersionKind()
	mapping, err := client.Mapper.RESTMapping(kind.GroupKind(), kind.Version)
	if err != nil {
		return err
	}
	err = kubernetes.Retry(ctx, func(ctx context.Context) error {
		_, err := client.Dynamic.Resource(mapping.Resource).Namespace(o.GetNamespace()).Create(ctx, &o, metav1.CreateOptions{FieldManager: kubernetes.FieldManager})
		return err
	})
	if apierrors.IsAlreadyExists(err) {
		return nil
	}
	return err
}
