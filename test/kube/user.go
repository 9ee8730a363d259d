package kube

import (
	"path/filepath"
	"testing"

	"k8s.io/client-go/tools/clientcmd"
	"k8s.io/client-go/tools/clientcmd/api"
)

// KubeconfigAs returns the path of a copy of the administrator's kubeconfig that acts as the user, in the namespace.
// It is for scripts that can't be given --as and -n.
func KubeconfigAs(t *testing.T, administrators, user, namespace string) string {
	t.Helper()
	config, err := clientcmd.LoadFromFile(administrators)
	if err != nil {
		t.Fatal(err)
	}
	current := config.Contexts[config.CurrentContext]
	account := config.AuthInfos[current.AuthInfo]
	if account == nil {
		account = api.NewAuthInfo()
	}
	account.Impersonate = user
	config.AuthInfos[user] = account
	current.AuthInfo = user
	current.Namespace = namespace
	path := filepath.Join(t.TempDir(), "kubeconfig")
	if err := clientcmd.WriteToFile(*config, path); err != nil {
		t.Fatal(err)
	}
	return path
}

// NamespaceOf returns a new namespace in which the user has the role edit, and deletes the namespace after the test.
func (c *Cluster) NamespaceOf(t *testing.T, user string) string {
	t.Helper()
	namespace := c.Namespace(t, nil)
	c.Kubectl(t, "-n", namespace, "create", "rolebinding", user, "--clusterrole=edit", "--user="+user)
	return namespace
}
