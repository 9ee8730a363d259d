package shell

import "slices"

// Option is a parsed flag. Every command line that Plimsoll prints or saves is made of options.
type Option struct {
	// Name has no dashes. A single letter is the short name of a flag.
	Name, Value string
	// Variable, if it is not empty, names the environment variable that has a secret. The secret follows Value.
	Variable string
	// IsBare is true for a switch that was given without a value.
	IsBare bool
}

// Options are the flags of a command, in their order. A repeated flag has an option for each value.
type Options []Option

// Flag returns an option for each value that is not empty.
func Flag(name string, values ...string) Options { return Options{}.With(name, values...) }

// With returns the options, followed by one for each value that is not empty.
func (all Options) With(name string, values ...string) Options {
	all = slices.Clone(all)
	for _, value := range values {
		if value != "" {
			all = append(all, Option{Name: name, Value: value})
		}
	}
	return all
}

// Without returns the options that have none of the names.
func (all Options) Without(names ...string) Options {
	return slices.DeleteFunc(slices.Clone(all), func(o Option) bool { return slices.Contains(names, o.Name) })
}

// Values returns the values of the options with this name.
func (all Options) Values(name string) (values []string) {
	for _, o := range all {
		if o.Name == name {
			values = append(values, o.Value)
		}
	}
	return values
}

// String returns the options for a shell, each after a space. The command stops if the variable of a secret is not set.
func (all Options) String() (text string) {
	for _, o := range all {
		text += " " + "--"[:min(len(o.Name), 2)] + o.Name
		switch {
		case o.IsBare:
		case o.Variable != "":
			text += " " + Word(o.Value) + `"${` + o.Variable + `:?}"`
		case o.Value == "true", o.Value == "false": // a switch takes no separate word
			text += "=" + o.Value
		default:
			text += " " + Word(o.Value)
		}
	}
	return text
}

// ForHash returns the options as the identity of a run has them. Nobody reads this text, and it never changes, so that
// --resume finds the runs of earlier releases.
func (all Options) ForHash() (text string) {
	for _, o := range all {
		if text += " --" + o.Name; !o.IsBare {
			text += " " + Quote(o.Value)
		}
	}
	return text
}
