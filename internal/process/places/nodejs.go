package places

import (
	"cmp"
	"fmt"
	"path"
	"strings"
)

// SampleNode is JavaScript that starts V8's sampling heap profiler, unless that runs already. The profiler belongs to a
// session within the process, so it outlasts Plimsoll's connection. Inlining would hide the functions that allocate.
const SampleNode = `void (globalThis[Symbol.for("plimsoll")] ??= (session => {
	require("v8").setFlagsFromString("--no-turbo-inlining --no-maglev-inlining");
	session.connect();
	session.post("HeapProfiler.startSampling", {samplingInterval: 16384});
	return session;
})(new (require("inspector").Session)()))`

// NodeProfile is a sampling heap profile of V8, which has only the objects that are still alive.
type NodeProfile struct{ Head nodeCall }

// nodeCall is a function in the tree of calls, with the bytes that it has allocated itself.
type nodeCall struct {
	CallFrame struct {
		FunctionName, URL string
		LineNumber        int
	}
	SelfSize float64
	Children []nodeCall
}

// nodeFunction is a function of the service or of one of its packages.
type nodeFunction struct {
	name, file string
	line       int
	// module is the name of the package, or "" for the service's own code.
	module string
}

// AddTo adds the bytes of the profile to the functions that have allocated them. folder is the working directory of
// the process. What Node.js itself allocates counts for the function that has called Node.js.
func (p NodeProfile) AddTo(functions Amounts, folder string) {
	var walk func(call nodeCall, nearest, own nodeFunction)
	walk = func(call nodeCall, nearest, own nodeFunction) {
		if f, hasFile := call.function(folder); hasFile {
			nearest = f
		}
		if nearest.module == "" {
			own = nearest
		}
		if call.SelfSize > 0 && nearest.file != "" {
			functions.add(nearest.calledFrom(own), nearest.module+" "+own.file+" "+own.name, call.SelfSize)
		}
		for _, child := range call.Children {
			walk(child, nearest, own)
		}
	}
	walk(p.Head, nodeFunction{}, nodeFunction{})
}

// function returns the function of the call, or false if it is in no file. The address of other code, such as that of
// eval, may hold any text.
func (c nodeCall) function(folder string) (_ nodeFunction, hasFile bool) {
	file, _, _ := strings.Cut(strings.TrimPrefix(c.CallFrame.URL, "file://"), "?")
	f := nodeFunction{name: cmp.Or(c.CallFrame.FunctionName, "an anonymous function"), file: path.Base(file)}
	f.line = c.CallFrame.LineNumber + 1
	if _, inModule, found := strings.CutLast(file, "/node_modules/"); found {
		f.file = inModule
		parts := strings.SplitN(f.file, "/", 3)
		f.module = parts[0]
		if strings.HasPrefix(f.module, "@") && len(parts) > 1 {
			f.module += "/" + parts[1]
		}
	} else if within, isWithin := strings.CutPrefix(file, folder+"/"); isWithin && folder != "" {
		f.file = within
	}
	return f, strings.HasPrefix(file, "/")
}

// calledFrom returns the name of the place, with own as the nearest caller in the service's code if there is one.
func (f nodeFunction) calledFrom(own nodeFunction) string {
	switch {
	case f.module == "":
		return fmt.Sprintf("%s (%s:%d)", f.name, f.file, f.line)
	case own.file == "":
		return fmt.Sprintf("%s (%s)", f.name, f.file)
	}
	return fmt.Sprintf("%s (%s), called from %s:%d", f.name, f.file, own.file, own.line)
}
