// Package kube gives tests a real Kubernetes cluster: one that the command test/kube/cluster starts on this machine, or one that
// the environment names.
//
// A test package declares one Shared, closes it in TestMain, and asks it in every test:
//
//	var shared kube.Shared
//
//	func TestMain(m *testing.M) { code := m.Run(); shared.Close(); os.Exit(code) }
//
//	func TestSomething(t *testing.T) {
//		c := shared.Start(t)         // skips if no cluster can run
//		ns := c.Namespace(t, nil)    // gone after the test
//		c.Victim(t)                  // the image kube.VictimImage
//		c.Apply(t, ns, manifest)
//		c.Kubectl(t, "-n", ns, "rollout", "status", "deploy/web", "--timeout=60s")
//	}
//
// The cluster ends with the test program, even if that is killed. Tests can reach the node, Pods and Services; CoreDNS
// answers the Pods of the first node. The cluster can reach nothing outside.
//
// # The environment
//
//	PLIMSOLL_CLUSTER=NAME     a cluster that `make cluster` started: a test begins at once
//	PLIMSOLL_KUBECONFIG=FILE  any cluster: tests make namespaces and workloads in it
//	PLIMSOLL_LOAD="COMMAND"   loads an image archive into that cluster, such as "kind load image-archive"
//
// # By hand
//
//	make cluster         # prints the KUBECONFIG to use
//	make cluster VM=1    # the same with a second node, which has systemd and cgroup v2
//	make cluster-down    # leaves nothing behind, also after a kill -9
//
// # Simulated controllers
//
// The CRDs of KEDA and Argo Rollouts are the released ones. PlayRollouts and PlayKEDA do what their controllers do in a tuning run.
package kube
