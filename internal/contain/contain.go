package contain

import (
	"errors"
	"fmt"
	"runtime/debug"

	"github.com/hashicorp/go-hclog"
	"github.com/prometheus/client_golang/prometheus"

	"github.com/conclave-voice/conclave/internal/fault"
)

// ErrPanic reports a recovered panic. The log has the details.
var ErrPanic = errors.New("internal error (panic), see the node's log")

// panics has no labels, because an alert sees the first panic only if the series existed before.
var panics = prometheus.NewCounter(prometheus.CounterOpts{Name: "conclave_panics_total",
	Help: "Recovered panics, each of which ended one call, conference, request or record. The log has the stack trace."})

// Panics returns the counter of recovered panics.
func Panics() prometheus.Collector { return panics }

// Do runs f and returns its error, or ErrPanic if it panics. part names the component in a word or two, from a small set. A nil log means
// the default logger.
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

// Caught logs and counts a panic that the caller has recovered, and returns it as an error.
func Caught(part string, log hclog.Logger, p any) error {
	panics.Inc()
	if log == nil {
		log = hclog.Default()
	}
	log.Error("panic: one task failed, the node keeps running",
		"part", part, "panic", fmt.Sprint(p), "stack", string(debug.Stack()))
	return fmt.Errorf("%w: %v", ErrPanic, p)
}
