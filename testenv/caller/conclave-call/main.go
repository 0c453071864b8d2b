// Command conclave-call calls a number, enters a code, sends a tone, and prints the tones that it hears. It tests from anywhere, without a
// phone, whether a deployment's callers share a conference.
package main

import (
	"context"
	"errors"
	"fmt"
	"net"
	"net/netip"
	"os"
	"os/signal"
	"syscall"
	"time"

	"github.com/spf13/cobra"

	"github.com/conclave-voice/conclave/testenv/caller"
)

func main() {
	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt, syscall.SIGTERM)
	err := command().ExecuteContext(ctx)
	stop()
	if err != nil {
		fmt.Fprintln(os.Stderr, "conclave-call:", err)
		os.Exit(1)
	}
}

// options are the call's target and the expected tones.
type options struct {
	to, number, keys, from string
	tone, expect           int
	timeout, hold          time.Duration
}

func command() *cobra.Command {
	var o options
	cmd := &cobra.Command{Use: "conclave-call", Short: "Call a room, speak a tone, and say which tones are heard",
		Long: `Calls by SIP over UDP, keys digits and speaks a tone. With --expect it waits until it hears
that tone, the one of another caller, for a second without a break, and fails if it does not.`,
		Example:      "  conclave-call --to 192.0.2.10:5060 --number 18665552637 --keys 123456# --tone 420 --expect 700",
		SilenceUsage: true, SilenceErrors: true, Args: cobra.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) error { return o.run(cmd) }}
	f := cmd.Flags()
	f.SortFlags = false
	f.StringVar(&o.to, "to", "127.0.0.1:5060", "`ADDRESS:PORT` of the node's SIP")
	f.StringVar(&o.number, "number", "18665552637", "`NUMBER` that is dialled")
	f.StringVar(&o.keys, "keys", "", "`KEYS` pressed once answered, such as 123456#")
	f.StringVar(&o.from, "from", "conclave-call", "calling `NUMBER`")
	f.IntVar(&o.tone, "tone", 420, "`HZ` of the tone that is spoken; 0: nothing")
	f.IntVar(&o.expect, "expect", 0, "`HZ` of a tone that must be heard")
	f.DurationVar(&o.timeout, "patience", 30*time.Second, "`TIME` until it must be heard")
	f.DurationVar(&o.hold, "for", 3*time.Second, "`TIME` that the call goes on after that")
	return cmd
}

func (o options) run(cmd *cobra.Command) error {
	to, err := netip.ParseAddrPort(o.to)
	if err != nil {
		return fmt.Errorf("--to %q: write an address and a port, such as 192.0.2.10:5060", o.to)
	}
	ours, err := addressTowards(to)
	if err != nil {
		return err
	}
	settings := caller.Options{Address: ours}
	if o.expect > 0 {
		settings.Tones = []int{o.expect}
	}
	phone, err := caller.Open(settings)
	if err != nil {
		return err
	}
	defer phone.Close()
	ctx, cancel := context.WithTimeoutCause(cmd.Context(), o.timeout, errors.New("the time of --patience is over"))
	defer cancel()
	call, err := phone.Call(ctx, caller.Dial{To: to, Number: o.number, From: o.from, Keys: o.keys, Tone: o.tone})
	if err != nil {
		return err
	}
	if o.expect > 0 {
		if err := call.AwaitTone(ctx, o.expect, time.Second); err != nil {
			return err
		}
	}
	select {
	case <-time.After(o.hold):
	case <-call.Done():
	case <-cmd.Context().Done():
	}
	fmt.Fprint(cmd.OutOrStdout(), call.Timeline())
	return hangUp(call)
}

func hangUp(call *caller.Call) error {
	if reason, ended := call.Ended(); ended {
		return fmt.Errorf("the node ended the call: %s", reason)
	}
	ctx, cancel := context.WithTimeout(context.Background(), 5*time.Second)
	defer cancel()
	return call.HangUp(ctx)
}

// addressTowards returns the local source address for a destination. It sends nothing.
func addressTowards(to netip.AddrPort) (netip.Addr, error) {
	conn, err := net.DialUDP("udp", nil, net.UDPAddrFromAddrPort(to))
	if err != nil {
		return netip.Addr{}, fmt.Errorf("find the way to %v: %w", to, err)
	}
	defer conn.Close()
	return conn.LocalAddr().(*net.UDPAddr).AddrPort().Addr().Unmap(), nil
}
