package main

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net"
	"net/netip"
	"strings"
	"time"

	"github.com/spf13/cobra"
	"golang.org/x/sync/errgroup"

	"github.com/conclave-voice/conclave/testenv/figure"
	"github.com/conclave-voice/conclave/testenv/load"
	"github.com/conclave-voice/conclave/testenv/postgres/server"
)

// ownStore as --store starts a PostgreSQL, on the callers' CPU.
const ownStore = "postgres"

// setup measures call setup on a node with default settings.
type setup struct {
	*options
	accounts  int
	store     string
	roundTrip time.Duration
	stay      time.Duration
	delay     func() error // begins the round trip
}

func (s *setup) command(use, short string, run func(context.Context, *load.Target, io.Writer) error) *cobra.Command {
	c := &cobra.Command{Use: use, Short: short, Args: cobra.NoArgs, RunE: func(cmd *cobra.Command, _ []string) error {
		return s.onNode(cmd.Context(), func(node *load.Target) error { return run(cmd.Context(), node, cmd.OutOrStdout()) })
	}}
	c.Flags().IntVar(&s.accounts, "accounts", 1, "`N` accounts that share the rooms; of several, every second has just enough seats")
	c.Flags().StringVar(&s.store, "store", "", "`DSN` of an empty PostgreSQL database, or "+ownStore+" to start one; default: SQLite")
	c.Flags().DurationVar(&s.roundTrip, "round-trip", 0, "delay of that database's answers")
	return c
}

func burstCommand(o *options) *cobra.Command {
	s := &setup{options: o}
	c := s.command("burst", "Have callers dial in at --rate, and fail unless all get in without offline credit", s.burst)
	c.Flags().IntVar(&o.first, "callers", 100, "number of callers")
	return c
}

func floodCommand(o *options) *cobra.Command {
	s := &setup{options: o}
	c := s.command("flood", "Place short calls at --rate beside a meeting, and fail unless each gets in or gets 503", s.flood)
	c.Flags().DurationVar(&o.duration, "for", 20*time.Second, "duration of the flood")
	c.Flags().DurationVar(&s.stay, "stay", 3*time.Second, "time from a call's answer to its end; keying the code takes 1.5 s of it")
	return c
}

func (s *setup) onNode(ctx context.Context, run func(*load.Target) error) error {
	if s.accounts < 1 || s.roundTrip > 0 && s.store == "" {
		return errors.New("write --accounts 1 or more, and --round-trip only with --store")
	}
	program, clean, err := s.ready(ctx)
	if err != nil {
		return err
	}
	defer clean()
	settings := s.target(program)
	settings.Defaults = true
	if s.store == ownStore {
		database, err := server.Local(nil)
		if err != nil {
			return err
		}
		defer database.Close()
		s.store = database.DSN()
	}
	var proxy *server.Proxy
	if s.store != "" {
		l, err := net.Listen("tcp", "127.0.0.1:0")
		if err != nil {
			return fmt.Errorf("listen for the node's database connections: %w", err)
		}
		if proxy, err = server.Forward(l, s.store); err != nil {
			return errors.Join(fmt.Errorf("--store: %w", err), l.Close())
		}
		defer proxy.Close()
		settings.Store = proxy.DSN()
	}
	node, err := load.StartTarget(ctx, settings)
	if err != nil {
		return err
	}
	defer node.Kill()
	s.delay = func() error {
		if s.roundTrip == 0 {
			return nil
		}
		_, err := proxy.Break(server.Fault{Slow: s.roundTrip})
		return err
	}
	return run(node)
}

// open returns callers for the rooms.
func (s *setup) open(ctx context.Context, node *load.Target, l load.Options, rooms []load.Room) (*load.Crowd, error) {
	l.SIP, l.Local, l.Codes, l.Listen, l.Stay = node.SIP, netip.MustParseAddr("127.0.0.1"), load.Codes(rooms), 0, s.stay
	l.Joined = func(ctx context.Context) (int, error) {
		f, err := node.Figures(ctx)
		return f.Admitted, err
	}
	return load.Open(ctx, l)
}

// settleTime lets the node copy its new rooms, notice the distance of its database, and lift the rate limit for the trusted callers.
const settleTime = 10 * time.Second

func (s *setup) addRooms(ctx context.Context, node *load.Target, n, size int) ([]load.Room, error) {
	rooms, err := node.AddAccountsRooms(ctx, n, size, s.accounts)
	if err == nil {
		err = s.delay()
	}
	if err == nil {
		err = load.Sleep(ctx, settleTime)
	}
	return rooms, err
}

func (s *setup) burst(ctx context.Context, node *load.Target, out io.Writer) error {
	l, err := s.load(s.first)
	if err != nil {
		return err
	}
	rooms, err := s.addRooms(ctx, node, (l.Callers+l.RoomSize-1)/l.RoomSize, l.RoomSize)
	if err != nil {
		return err
	}
	l.Settle = 0
	crowd, err := s.open(ctx, node, l, rooms)
	if err != nil {
		return err
	}
	defer crowd.Close()
	began := time.Now()
	if err := crowd.Enter(ctx); err != nil {
		return err
	}
	took := time.Since(began)
	crowd.Cut()
	if err := load.Sleep(ctx, 2*time.Second); err != nil {
		return err
	}
	audio := crowd.Cut()
	if err := crowd.Leave(ctx); err != nil {
		return err
	}
	fmt.Fprintf(out, "the last caller was in after %v; then %.2f %% of the audio was bad\n", took.Round(100*time.Millisecond), 100*audio.Bad())
	figures := figure.Set{"answered": float64(crowd.Calls().Answered), "last": took.Seconds(), "bad": 100 * audio.Bad()}
	if err := figure.Record(figures); err != nil {
		return err
	}
	if err := account(ctx, node, out, 0, crowd.Calls()); err != nil || crowd.Calls().Refused == 0 {
		return err
	}
	return errors.New("the burst is too large for this node")
}

// meeting is how many callers talk throughout a flood. As many call afterwards, at normalRate.
const meeting, normalRate = 40, 20

func (s *setup) flood(ctx context.Context, node *load.Target, out io.Writer) error {
	l, err := s.load(int(s.rate * (s.stay + 4*time.Second).Seconds())) // a call may wait for 3 s
	if err != nil {
		return err
	}
	few := l
	few.Callers, few.Rate, few.Settle = meeting, normalRate, time.Second
	own := (meeting + l.RoomSize - 1) / l.RoomSize
	rooms, err := s.addRooms(ctx, node, own+(l.Callers+l.RoomSize-1)/l.RoomSize, l.RoomSize)
	if err != nil {
		return err
	}
	talking, err := s.open(ctx, node, few, rooms[:own])
	if err != nil {
		return err
	}
	defer talking.Close()
	crowd, err := s.open(ctx, node, l, rooms[own:])
	if err != nil {
		return err
	}
	defer crowd.Close()
	if err := talking.Enter(ctx); err != nil {
		return err
	}
	talking.Cut()
	if err := s.watch(ctx, node, out, crowd); err != nil {
		return err
	}
	audio := talking.Cut()
	fmt.Fprintf(out, "the meeting: %d of %d packets lost, %.2f %% bad\n", audio.Lost, audio.Expected, 100*audio.Bad())
	if err := errors.Join(talking.Leave(ctx), talking.Enter(ctx), talking.Leave(ctx)); err != nil {
		return err
	}
	after := talking.Calls()
	if after.Failed > 0 {
		return fmt.Errorf("%d calls of the meeting, or just after the flood, failed: %s", after.Failed, strings.Join(after.Problems, "; "))
	}
	fmt.Fprintf(out, "all %d callers got in just after the flood\n", meeting)
	return account(ctx, node, out, after.Answered, crowd.Calls())
}

// watch runs the flood, and reports on it every few seconds.
func (s *setup) watch(ctx context.Context, node *load.Target, out io.Writer, crowd *load.Crowd) error {
	const every = 5 * time.Second
	var flood errgroup.Group
	flood.Go(func() error { return crowd.Flood(ctx, s.duration) })
	before, at := load.Calls{}, time.Now()
	for range s.duration / every {
		err := load.Sleep(ctx, every)
		now, took := crowd.Calls(), time.Since(at).Seconds()
		at = time.Now()
		f, unread := node.Figures(ctx)
		if err = errors.Join(err, unread); err != nil {
			return errors.Join(err, flood.Wait())
		}
		fmt.Fprintf(out, "a second: %4.0f calls, %4.0f answered, %4.0f got 503; %d MB, %d goroutines\n",
			float64(now.Begun-before.Begun)/took, float64(now.Answered-before.Answered)/took,
			float64(now.Refused-before.Refused)/took, f.Memory>>20, f.Goroutines)
		before = now
	}
	return flood.Wait()
}

// account compares the calls with the node's usage records, of which others are of other calls.
func account(ctx context.Context, node *load.Target, out io.Writer, others int, calls load.Calls) error {
	records, err := node.Records(ctx, others+calls.Answered)
	f, unread := node.Figures(ctx)
	if err = errors.Join(err, unread); err != nil {
		return err
	}
	records -= others
	fmt.Fprintf(out, "%d calls: %d answered, %d got 503, %d failed otherwise; %d usage records, %d on offline credit\n",
		calls.Begun, calls.Answered, calls.Refused, calls.Failed-calls.Refused, records, f.OfflineStays)
	if calls.Failed > calls.Refused || records != calls.Answered || f.OfflineStays > 0 {
		return fmt.Errorf("not every answered caller got in as it should; the first failures: %s", strings.Join(calls.Problems, "; "))
	}
	return nil
}
