package dbcheck

import (
	"context"
	"errors"
	"fmt"
	"io"
	"slices"
	"strings"
	"text/tabwriter"
	"time"

	"github.com/conclave-voice/conclave/store"
	"github.com/conclave-voice/conclave/store/contract"
	"github.com/conclave-voice/conclave/store/sqlstore"
)

// Check is one run.
type Check struct {
	Out   io.Writer
	Cases []contract.Case
	Load  contract.Load // without its nodes
	// Timeout is the time for which a caller waits for the database.
	Timeout time.Duration
}

// New returns the usual check.
func New(out io.Writer, timeout time.Duration) Check {
	return Check{Out: out, Cases: contract.Cases(), Load: contract.Load{Callers: 2, Calls: 50, Users: 5000}, Timeout: timeout}
}

const (
	nodes = 3
	// caseTimeout ends a case or a load that hangs.
	caseTimeout = 10 * time.Minute
	dropTimeout = time.Minute
	// shownFailures are printed of each case.
	shownFailures = 3
)

// ErrFailed is the verdict on a server that has given wrong results.
var ErrFailed = errors.New("the database has failed the check")

// ErrInterrupted is no context.Canceled, which the program takes for a good end.
var ErrInterrupted = errors.New("the check was interrupted, and has no verdict")

// Run returns ErrFailed, or the reason why there is no verdict.
func (c Check) Run(ctx context.Context, dsn string) (err error) {
	fmt.Fprintln(c.Out, "Creating a scratch database.")
	scratch, err := sqlstore.NewScratch(ctx, dsn)
	defer func() {
		if ctx.Err() != nil {
			err = ErrInterrupted
		}
		if scratch != nil {
			ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), dropTimeout)
			defer cancel()
			err = errors.Join(err, scratch.Drop(ctx))
		}
	}()
	if err != nil {
		return err
	}
	r := &run{Check: c, scratch: scratch}
	if err := r.contract(ctx); err != nil {
		return err
	}
	timings, err := r.load(ctx)
	if err != nil {
		return err
	}
	return r.verdict(timings)
}

type run struct {
	Check
	scratch *sqlstore.Scratch
	server  string
	failed  []string // cases
}

func (r *run) contract(ctx context.Context) error {
	fmt.Fprintf(r.Out, "Running the %d cases of the store's contract in %s.\n", len(r.Cases), r.scratch.Name)
	for i, c := range r.Cases {
		if err := r.try(ctx, c.Name, 1, func(t contract.T, stores []store.Store) { c.Run(t, stores[0]) }); err != nil {
			return err
		}
		if done := i + 1; done%25 == 0 || done == len(r.Cases) {
			fmt.Fprintf(r.Out, "  %d passed, %d failed\n", done-len(r.failed), len(r.failed))
		}
	}
	return nil
}

func (r *run) load(ctx context.Context) (timings contract.Timings, err error) {
	fmt.Fprintf(r.Out, "Running %d nodes with %d callers each on one account, beside an import of %d SIP users.\n",
		nodes, r.Load.Callers, r.Load.Users)
	err = r.try(ctx, "the load", nodes, func(t contract.T, stores []store.Store) {
		r.Load.Nodes = stores
		timings = r.Load.Run(t)
	})
	return timings, err
}

// try runs a case with new stores in the emptied database, and prints its failures.
func (r *run) try(ctx context.Context, name string, n int, do func(contract.T, []store.Store)) error {
	if err := r.scratch.Empty(ctx); err != nil {
		return err
	}
	var stores []store.Store
	for range n {
		s, err := r.scratch.Open(ctx, sqlstore.WithConnections(8))
		if err != nil {
			return err
		}
		defer s.Close()
		if r.server == "" {
			about, err := s.Server(ctx)
			r.server = about.Version
			if err != nil {
				return err
			}
		}
		stores = append(stores, contract.Lagging{Store: s, Lag: s.ReportLag()})
	}
	within, cancel := context.WithTimeout(ctx, caseTimeout)
	defer cancel()
	failures := contract.Try(within, func(t contract.T) { do(t, stores) })
	if ctx.Err() != nil || len(failures) == 0 {
		return ctx.Err()
	}
	r.failed = append(r.failed, name)
	for _, f := range failures[:min(len(failures), shownFailures)] {
		fmt.Fprintf(r.Out, "  FAILED %s: %.500s\n", name, strings.ReplaceAll(f, "\n", " "))
	}
	return nil
}

func (r *run) verdict(timings contract.Timings) error {
	table, late, awaited := tabwriter.NewWriter(r.Out, 0, 0, 2, ' ', 0), 0, 0
	fmt.Fprintln(table, "  OPERATION\tCOUNT\tMEDIAN\t99 %\tLONGEST")
	for _, name := range []string{contract.Admission, contract.Extension, contract.Renewal, contract.Charge, contract.TopUp, contract.Import} {
		times := slices.Sorted(slices.Values(timings[name]))
		if len(times) == 0 {
			continue
		}
		at := func(percent int) time.Duration { return times[(len(times)-1)*percent/100].Round(time.Millisecond) }
		fmt.Fprintf(table, "  %s\t%d\t%v\t%v\t%v\n", name, len(times), at(50), at(99), at(100))
		if name == contract.Admission || name == contract.Extension {
			inTime, _ := slices.BinarySearch(times, r.Timeout)
			late, awaited = late+len(times)-inTime, awaited+len(times)
		}
	}
	if err := table.Flush(); err != nil {
		return err
	}
	switch {
	case len(r.failed) > 0:
		fmt.Fprintf(r.Out, "\nVerdict: FAILED on %s: %s. Do not use this server; please report this output.\n",
			r.server, strings.Join(r.failed, ", "))
		return ErrFailed
	case late > 0:
		fmt.Fprintf(r.Out, "\nVerdict: correct, but slow on %s. %d of %d admissions and extensions took longer than --store-timeout (%v).\n"+
			"Such calls use offline credit unless a lease covers them. Name a nearer server, or raise the timeout.\n",
			r.server, late, awaited, r.Timeout)
	default:
		fmt.Fprintf(r.Out, "\nVerdict: passed on %s.\n", r.server)
	}
	return nil
}
