// Package brokers has the one table of what differs between brokers, and between the frameworks of workers: brokers.yaml. A name that
// is not in it has the zero row, never that of another.
package brokers

import (
	_ "embed"
	"sync"
	"time"

	"go.yaml.in/yaml/v4"
)

// Server is a broker's program.
type Server struct {
	// Scheme of its URLs in a scenario file. Words is a pattern for its name in settings, and Schemes one for the URLs of its clients.
	Scheme, Words, Schemes string
	// Ports are the usual ones: the plain one, the one with TLS, and then others.
	Ports []string
	// TakesURL is false if clients take host:port.
	TakesURL bool `yaml:"takes_url"`
	// Stores: programs also keep data in it, so its address is no sign of a consumer. Binds: it can route real messages to any queue.
	Stores, Binds bool
	// Crowded is the remedy if the test queue has other consumers.
	Crowded string
	// Container has the keys of the test broker's, which runs as User. Login is both its user name and its password.
	Container, User, Login string
}

// Kind is a kind of queue.
type Kind struct {
	Server
	// Grouped: consumers form a group, whose acknowledgements the broker shows. Partitioned: each part of the queue has one consumer.
	Grouped, Partitioned bool
	// Acknowledged says when the broker calls a message done. That is usually up to Commit later.
	Acknowledged string
	Commit       time.Duration
	// Trigger has the type of KEDA's, and the keys of its metadata. Fixed are set with the threshold.
	Trigger struct {
		Type, Address, Queue, Threshold string
		Fixed                           map[string]any
	}
}

// Framework is a library that runs a worker's tasks.
type Framework struct {
	// QueueFlags name the queues that a worker reads. Without them, it reads DefaultQueue.
	QueueFlags   []string `yaml:"queue_flags"`
	DefaultQueue string   `yaml:"default_queue"`
	// Variable usually has the address of the broker. Overrides win over it, and over all code, files and flags. The first is for reading.
	Variable  string
	Overrides []string
}

// SidekiqHook is the option of Ruby that loads the hook in a copy.
const SidekiqHook = "-r/plimsoll-hook/sidekiq.rb"

//go:embed brokers.yaml
var text []byte

var table = sync.OnceValue(func() (t struct {
	Queues     map[string]Kind
	Frameworks map[string]Framework
}) {
	_ = yaml.Unmarshal(text, &t) // a test reads it strictly
	return t
})

// Of is the row of a value of traffic.queue.broker, and FrameworkOf that of one of traffic.queue.framework.
func Of[T ~string](kind T) Kind               { return table().Queues[string(kind)] }
func FrameworkOf[T ~string](name T) Framework { return table().Frameworks[string(name)] }

// Servers has each once.
func Servers() []Server {
	return []Server{Of("redis-list").Server, Of("rabbitmq").Server, Of("kafka").Server}
}
