// Package kube changes a workload for a trial, and restores it.
//
// It changes the Pod template of a Deployment, StatefulSet, DaemonSet or Argo Rollout, and waits for the new Pods. The
// workload is the user's own (Live), or a copy that package copies has built. Package deployed does the reading.
//
// Each patch also writes the earlier values into an annotation, from which any run, or "plimsoll restore", can restore
// the object. Fields that somebody else has changed since are reported and left as they are.
package kube
