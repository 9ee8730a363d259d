package apply

import (
	"fmt"

	"github.com/plimsoll/plimsoll/internal/fault"
	"github.com/plimsoll/plimsoll/trial"
)

// Environment is a namespace of a cluster.
type Environment struct {
	Server    string `json:"server"`
	Namespace string `json:"namespace"`
	// UID is that of the namespace, or empty if it is not known.
	UID string `json:"uid,omitempty"`
}

// EnvironmentOf returns the environment of an object in this namespace.
func EnvironmentOf(o trial.Origin, namespace string) Environment {
	return Environment{Server: o.Server, Namespace: namespace, UID: o.NamespaceUID}
}

func (e Environment) String() string {
	return fmt.Sprintf("namespace %s of the cluster at %s", e.Namespace, e.Server)
}

// Is reports whether both are the same namespace of the same cluster. The UIDs decide if both are known, because a
// cluster has several addresses, and a tunnel or a Pod reaches many clusters at one address.
func (e Environment) Is(other Environment) bool {
	if e.UID != "" && other.UID != "" {
		return e.UID == other.UID
	}
	return e.Server == other.Server && e.Namespace == other.Namespace
}

// OnlyRaises returns the reason why a result lowers no value, with the flag that lowers the values anyway.
func OnlyRaises(format string, args ...any) error {
	return fault.WithRemedy(fmt.Errorf(format, args...), fault.Allow("to lower values anyway,", AllowCluster))
}

// MeasuredIn returns the only environment whose values the result may lower. The error says why there is none.
func (r Result) MeasuredIn() (Environment, error) {
	origin, release := r.Report.Origin, r.Report.Goal.Release
	if origin == nil || origin.Server == "" {
		return Environment{}, OnlyRaises("the report does not say which cluster was measured")
	}
	e := EnvironmentOf(*origin, r.Report.File.Workload.Namespace)
	switch {
	case release == nil:
	case len(release.Throwaway) > 0:
		return e, OnlyRaises("the test had a throwaway database with little data")
	case !release.MayLower():
		return e, OnlyRaises("the test has neither measured this workload in production, nor read a day of its history")
	case release.Namespace != "": // the history is that of the namespace which the manifests name
		e = Environment{Server: e.Server, Namespace: release.Namespace}
	}
	if e.Namespace != "" && e.Namespace != r.Target.Namespace {
		return e, OnlyRaises("the result is from namespace %s", e.Namespace)
	}
	return e, nil
}

// CheckMeasured returns nil if the result has measured the object at to, and else why the values there only rise.
func (r Result) CheckMeasured(to trial.Origin) error {
	e, err := r.MeasuredIn()
	if err != nil || e.Is(EnvironmentOf(to, r.Target.Namespace)) || (to.UID != "" && r.Report.Origin.UID == to.UID) {
		return err
	}
	return OnlyRaises("the result is from another environment, %s", e)
}
