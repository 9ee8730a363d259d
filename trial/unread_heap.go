package trial

import "slices"

// UnreadHeap is the cause why the live data of a heap could not be read in a trial that asked for that data.
type UnreadHeap string

// The causes. Those that name a signal or an inspector are of Node.js.
const (
	EndedBySignal     UnreadHeap = "ended_by_signal"
	SignalIgnored     UnreadHeap = "signal_ignored"
	InspectorDisabled UnreadHeap = "inspector_disabled"
	InspectorExposed  UnreadHeap = "inspector_exposed"
	InspectorInUse    UnreadHeap = "inspector_in_use"
	OptionsDropped    UnreadHeap = "options_dropped"
	OtherNamespace    UnreadHeap = "other_namespace"
	UnsupportedJVM    UnreadHeap = "unsupported_jvm"
	RuntimeSilent     UnreadHeap = "runtime_silent"
	ProcessesUnseen   UnreadHeap = "processes_unseen"
)

// Explain returns a clause that says why the heap was not read, and a sentence that says what would help. Neither ends
// with a full stop. A cause that is empty or not known is worded as a runtime that gave no answer.
func (u UnreadHeap) Explain() (cause, remedy string) {
	switch u {
	case EndedBySignal:
		return "Plimsoll's SIGUSR1, which opens the inspector of Node.js, ended the service",
			"Remove the service's listener for SIGUSR1"
	case SignalIgnored:
		return "SIGUSR1 did not open the inspector of Node.js", "Remove the service's listener for SIGUSR1"
	case InspectorDisabled:
		return "the inspector of Node.js is turned off", "Remove --disable-sigusr1 or --permission for the test"
	case InspectorExposed:
		return "the options of Node.js may open its inspector at another address than 127.0.0.1:9229",
			"Remove --inspect and --inspect-port from those options"
	case InspectorInUse:
		return "another process listens on 127.0.0.1:9229, which the inspector of Node.js needs",
			"Give that process another port"
	case OptionsDropped:
		return "the runtime was started without the variable _JAVA_OPTIONS, by which Plimsoll asks for the heap",
			"Let the start script pass that variable on"
	case OtherNamespace:
		return "Node.js runs in a network that Plimsoll can't enter", "Run the test in a cluster"
	case UnsupportedJVM:
		return "Plimsoll can't read the heap of OpenJ9", "Test an image with a HotSpot JVM"
	case ProcessesUnseen:
		return "Plimsoll could not see the container's processes",
			"Let the copy run with Plimsoll's sidecar, as the same user as the service"
	}
	return "the runtime did not answer", "Give the container more CPU, and give a JVM a /tmp that it can write to"
}

// UnreadHeapOf returns why the heap of a container was not read in this trial. It returns "" if the heap was read in
// every replica, or if the trial did not ask for it.
func (o Observation) UnreadHeapOf(container string) UnreadHeap {
	isUnread := func(c ContainerUse) bool { return c.Container == container && c.UnreadHeap != "" }
	if at := slices.IndexFunc(o.Containers, isUnread); at >= 0 {
		return o.Containers[at].UnreadHeap
	}
	return ""
}
