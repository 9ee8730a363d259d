package agent

import (
	"context"
	"fmt"
	"slices"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/plimsoll/plimsoll/deploy"
	"github.com/plimsoll/plimsoll/internal/kubernetes"
	"github.com/plimsoll/plimsoll/internal/kubernetes/snapshot"
)

// serviceAccount is a ServiceAccount of the Pods that a run makes, with the ClusterRole of deploy/rbac.yaml that it gets.
type serviceAccount struct {
	name, role string
	// clusterWide: the role is about nodes, which are in no namespace.
	clusterWide bool
}

func readerAccount() serviceAccount { return serviceAccount{ReaderAccount, "plimsoll-kubelets", true} }

func guardAccount() serviceAccount { return serviceAccount{GuardAccount, "plimsoll-guard", false} }

// binding is the name of what grants the role.
func (a serviceAccount) binding(namespace string) string {
	if a.clusterWide {
		return a.role + "-" + namespace
	}
	return a.role
}

// manifests are the ServiceAccount and its binding.
func (a serviceAccount) manifests(namespace string) string {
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

// ReaderCommands set up the reader by hand.
func ReaderCommands(c kubernetes.Context, namespace string) string {
	a := readerAccount()
	return fmt.Sprintf(`    kubectl create clusterrole %[3]s --verb=get --resource=nodes/metrics%[5]s
    kubectl -n %[1]s create serviceaccount %[2]s%[5]s
    kubectl create clusterrolebinding %[4]s --clusterrole=%[3]s --serviceaccount=%[1]s:%[2]s%[5]s`, namespace, a.name, a.role, a.binding(namespace), c.Flags(""))
}

// WhyNoAccount is empty if the namespace has the ServiceAccount.
func WhyNoAccount(ctx context.Context, c *kubernetes.Client, namespace, name string) string {
	_, err := c.Typed.CoreV1().ServiceAccounts(namespace).Get(ctx, name, metav1.GetOptions{})
	switch {
	case err == nil:
		return ""
	case apierrors.IsNotFound(err):
		return fmt.Sprintf("namespace %s has no ServiceAccount %s; --setup creates it", namespace, name)
	}
	return err.Error()
}

// AccountObjects returns the accounts of a namespace, with their bindings and their ClusterRoles.
func AccountObjects(namespace string) ([]unstructured.Unstructured, error) {
	reader, guard := readerAccount(), guardAccount()
	accounts := reader.manifests(namespace) + guard.manifests(namespace)
	all, err := snapshot.Documents("rbac.yaml", []byte(deploy.RBAC+accounts))
	return slices.DeleteFunc(all, func(o unstructured.Unstructured) bool {
		return o.GetKind() == "ClusterRole" && o.GetName() != reader.role && o.GetName() != guard.role
	}), err
}

// Create creates one of the AccountObjects, and leaves an existing one as it is.
func Create(ctx context.Context, client *kubernetes.Client, o unstructured.Unstructured) error {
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
