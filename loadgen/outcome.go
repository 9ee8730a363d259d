package loadgen

import (
	"errors"
	"fmt"
	"net"
	"syscall"

	"github.com/plimsoll/plimsoll/internal/queue"
	"github.com/plimsoll/plimsoll/scenarios"
)

// Outcome is what became of a hit.
type Outcome string

// Each outcome has its own histogram.
const (
	OK                 Outcome = "ok"
	UnexpectedStatus   Outcome = "unexpected_status"
	UnexpectedBody     Outcome = "unexpected_body"
	connectionRefused  Outcome = "refused"
	connectionReset    Outcome = "reset"
	Timeout            Outcome = "timeout"
	droppedAtCap       Outcome = "dropped"    // not sent: the cap on hits in flight was reached
	Late               Outcome = "late"       // not sent: the generator was too late, which is not the server's fault
	unfinishedAtEnd    Outcome = "unfinished" // still in flight after the grace at the end
	invalidReply       Outcome = "protocol"   // no valid reply: garbage, truncated, wrong length
	tlsFailure         Outcome = "tls"
	unresolvedName     Outcome = "resolve"   // the name has no address
	generatorExhausted Outcome = "exhausted" // the generator had no ephemeral port or file descriptor left
	Failed             Outcome = "failed"    // a worker gave the message up
)

// outcomeIndex saves a map lookup for each hit.
type outcomeIndex uint8

const (
	outcomeOK outcomeIndex = iota
	outcomeUnexpectedStatus
	outcomeUnexpectedBody
	outcomeRefused
	outcomeReset
	outcomeTimeout
	outcomeDropped
	outcomeLate
	outcomeUnfinished
	outcomeProtocol
	outcomeTLSFailure
	outcomeResolve
	outcomeExhausted
	outcomeFailed
	outcomeCount
)

func (i outcomeIndex) outcome() Outcome {
	return [outcomeCount]Outcome{
		OK, UnexpectedStatus, UnexpectedBody, connectionRefused, connectionReset, Timeout, droppedAtCap, Late,
		unfinishedAtEnd, invalidReply, tlsFailure,
		unresolvedName, generatorExhausted, Failed,
	}[i]
}

// replied is true if a whole reply was judged.
func (i outcomeIndex) replied() bool { return i <= outcomeUnexpectedBody }

// Failures that the standard library has no error for.
var (
	errNoReply   = errors.New("no complete reply")
	errGone      = errors.New("the connection was closed without a reply")
	errGraceOver = errors.New("no reply by the end of the load")
)

// whileSending adds to the error of a hit that was given up that its reply had begun. length is that of the body, and
// negative if the reply states none.
func whileSending(err error, status int, length int64) error {
	err = fmt.Errorf("%w; status %d had come, and the body had not ended", err, status)
	if length < 0 {
		return fmt.Errorf("%w. %s", err, scenarios.NoStreams)
	}
	return err
}

func outcomeOf(err error) outcomeIndex {
	var number syscall.Errno
	switch {
	case errors.Is(err, errNoReply):
		return outcomeTimeout
	case errors.Is(err, errGraceOver):
		return outcomeUnfinished
	case errors.Is(err, queue.ErrFailed):
		return outcomeFailed
	case errors.As(err, new(*net.DNSError)):
		return outcomeResolve
	case errors.As(err, new(*tlsError)):
		return outcomeTLSFailure
	case errors.Is(err, errGone):
		return outcomeReset
	case !errors.As(err, &number) && isHTTP2Reset(err):
		return outcomeReset
	case number == 0:
		return outcomeProtocol
	}
	switch number { // those from 10013 on are the same errors on Windows, where sockets have numbers of their own (winsock2.h)
	case syscall.ECONNREFUSED, syscall.EHOSTUNREACH, syscall.ENETUNREACH, syscall.EHOSTDOWN, syscall.ENETDOWN, syscall.EACCES, syscall.EPERM,
		10061, 10065, 10051, 10064, 10050, 10013:
		return outcomeRefused
	case syscall.EADDRNOTAVAIL, syscall.EMFILE, syscall.ENFILE, syscall.ENOBUFS, syscall.ENOMEM, 10049, 10024, 10055:
		return outcomeExhausted
	case syscall.ETIMEDOUT, 10060:
		return outcomeTimeout
	}
	return outcomeReset
}
