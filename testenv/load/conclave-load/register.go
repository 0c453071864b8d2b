package main

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/netip"
	"path/filepath"
	"time"

	"github.com/spf13/cobra"
	"golang.org/x/sync/errgroup"

	"github.com/conclave-voice/conclave/testenv/load"
	"github.com/conclave-voice/conclave/testenv/load/fleet"
	"github.com/conclave-voice/conclave/testenv/load/kamailio"
)

type registerOptions struct {
	*options
	phones, perSecond, rounds int
	kamailio                  bool
}

func registerCommand(shared *options) *cobra.Command {
	o := &registerOptions{options: shared}
	c := &cobra.Command{Use: "register", Short: "Measure registrations with digest authentication", Args: cobra.NoArgs,
		Long: `In each round every phone registers once: REGISTER, 401, REGISTER, 200. The first round creates the
bindings, and later ones refresh them. CPU time is all that the server used during the round.`,
		RunE: func(cmd *cobra.Command, _ []string) error { return o.run(cmd.Context(), cmd.OutOrStdout()) }}
	c.Flags().IntVar(&o.phones, "phones", 10_000, "number of phones, each with its own user and address")
	c.Flags().IntVar(&o.perSecond, "rate", 1000, "registrations a second")
	c.Flags().IntVar(&o.rounds, "rounds", 2, "number of rounds")
	c.Flags().BoolVar(&o.kamailio, "kamailio", false, "also measure Kamailio, in turns with the node")
	return c
}

// registrar is a server under test.
type registrar struct {
	name    string
	address netip.AddrPort
	cpu     func(context.Context) (time.Duration, error)
	node    *load.Target // nil for Kamailio
	phones  *fleet.Fleet
}

func (o *registerOptions) run(ctx context.Context, out io.Writer) error {
	if min(o.phones, o.perSecond, o.rounds) < 1 || o.phones > fleet.MaxPhones {
		return fmt.Errorf("--phones, --rate and --rounds must be at least 1, and --phones at most %d", fleet.MaxPhones)
	}
	program, clean, err := o.ready(ctx)
	if err != nil {
		return err
	}
	defer clean()
	node, err := load.StartTarget(ctx, o.target(program))
	if err != nil {
		return err
	}
	defer node.Stop()
	if err := node.AddFleet(ctx, o.phones); err != nil {
		return err
	}
	servers := []*registrar{{name: "Conclave", address: node.SIP, node: node, cpu: func(ctx context.Context) (time.Duration, error) {
		f, err := node.Figures(ctx)
		return f.CPU, err
	}}}
	if o.kamailio {
		address := netip.AddrPortFrom(node.SIP.Addr(), o.ports.http) // the node has it only for TCP
		peer, err := kamailio.Start(ctx, o.nodeCPU, address, o.phones)
		if err != nil {
			return err
		}
		defer peer.Stop()
		servers = append([]*registrar{{name: "Kamailio", address: address, cpu: peer.CPU}}, servers...)
	}
	for _, s := range servers {
		if s.phones, err = fleet.Open(ctx, fleet.Options{Phones: o.phones, Registrars: []netip.AddrPort{s.address}}); err != nil {
			return err
		}
		defer s.phones.Close()
	}
	for round := 1; round <= o.rounds; round++ {
		for _, s := range servers {
			if err := o.round(ctx, out, round, s); err != nil {
				return fmt.Errorf("register at %s: %w", s.name, err)
			}
		}
	}
	return nil
}

// registerLine is the result of a round.
type registerLine struct {
	Server          string  `json:"server"`
	Round           int     `json:"round"`
	CPU             int64   `json:"cpu_us"`
	P50             float64 `json:"p50_ms"`
	P99             float64 `json:"p99_ms"`
	Retransmissions int64   `json:"retransmissions"`
	Failures        int64   `json:"failures"`
}

func (o *registerOptions) round(ctx context.Context, out io.Writer, round int, s *registrar) error {
	seconds := max(o.phones/o.perSecond, 1)
	ctx, cancel := context.WithTimeout(ctx, time.Duration(seconds)*time.Second+time.Minute)
	defer cancel()
	before, err := s.cpu(ctx)
	if err != nil {
		return err
	}
	var profiling errgroup.Group
	if s.node != nil && o.profiles != "" {
		for _, kind := range []string{"profile", "allocs"} {
			file := filepath.Join(o.profiles, fmt.Sprintf("register-%d.%s", round, kind))
			profiling.Go(func() error { return s.node.Profile(ctx, fmt.Sprint(kind, "?seconds=", seconds), file) })
		}
	}
	times, failed := s.phones.Register(ctx, time.Second/time.Duration(o.perSecond))
	after, err := s.cpu(ctx)
	if err := errors.Join(failed, err, profiling.Wait()); err != nil {
		return err
	}
	l := registerLine{s.name, round, (after - before).Microseconds() / int64(o.phones), times.Percentile(50).Seconds() * 1000,
		times.Percentile(99).Seconds() * 1000, s.phones.Retransmissions.Swap(0), s.phones.Failures.Swap(0)}
	if err := l.record(); err != nil {
		return err
	}
	if o.json {
		return json.NewEncoder(out).Encode(l)
	}
	_, err = fmt.Fprintf(out, "%s, round %d: %d µs of CPU each, p50 %.2f ms, p99 %.2f ms, %d retransmissions, %d failures\n",
		l.Server, l.Round, l.CPU, l.P50, l.P99, l.Retransmissions, l.Failures)
	return err
}
