package contain

import (
	"errors"
	"fmt"
	"runtime/debug"

	"github.com/hashicorp/go-hclog"
	"github.com/prometheus/client_golang/prometheus"

	"github.com/conclave-voice/conclave/internal/fault"
)

// ErrPanic: the program made a mistake, which the log has.
var ErrPanic = errors.New("internal error (panic), see the node's log")

// panics has no parts by a label: an alert sees the first panic only if the count was there before.
var panics = prometheus.NewCounter(prometheus.CounterOpts{Name: "conclave_panics_total",
	Help: "Recovered panics, each of which ended one call, conference, request or record. The log has the stack trace."})

// Panics counts them.
func Panics() prometheus.Collector { return panics }

// Do runs f, whose error it returns. If f panics, that is an ErrPanic. part is what may go
// wrong, in a word or two, and one of few; a nil log is the program's default.
func Do(part string, log hclog.Logger, f func() error) (err error) {
	defer func() {
		if p := recover(); p != nil {
			if fault.Planted(fault.PanicEscapes) {
				panic(p)
			}
			err = Caught(part, log, p)
		}
	}()
	return f()
}

// Caught logs and counts a panic that somebody else has recovered from, and makes an error of it.
func Caught(part string, log hclog.Logger, p any) error {
	panics.Inc()
	if log == nil {
		log = hclog.Default()
	}
	log.Error("panic: one task failed, the node keeps running",
		"part", part, "panic", fmt.Sprint(p), "stack", string(debug.Stack()))
	return fmt.Errorf("%w: %v", ErrPanic, p)
}
