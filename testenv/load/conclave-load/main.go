// Command conclave-load starts a node on one CPU, loads it with callers from another, and reports the results.
package main

import (
	"context"
	"fmt"
	"os"
	"os/signal"
	"syscall"
	"time"

	"github.com/spf13/cobra"

	"github.com/conclave-voice/conclave/testenv/load"
)

func main() {
	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt, syscall.SIGTERM)
	err := rootCommand(defaultPorts()).ExecuteContext(ctx)
	stop()
	if err != nil {
		fmt.Fprintln(os.Stderr, "conclave-load:", err)
		os.Exit(1)
	}
}

// options are the commands' common flags.
type options struct {
	shape
	node                string
	first, step         int // callers in the first step, and the increment
	duration            time.Duration
	json                bool
	bad                 float64
	limit               time.Duration
	nodeCPU, callerCPU  int
	profiles            string
	busy, onePort, srtp bool
	janus, rtpengine    bool
	fill                time.Duration
	defaults, autoGain  bool
	ports               ports
	commands            load.Commands
}

func rootCommand(p ports) *cobra.Command {
	o := &options{ports: p}
	root := &cobra.Command{Use: "conclave-load", Short: "Measure how many callers a node holds on one CPU",
		Long: `Starts "conclave dev" with GOMAXPROCS=1 on one CPU and calls it from another. Speakers talk
continuously. A packet's lateness is its delay, by the kernel's arrival timestamp, relative to
the earliest packet of its stream on the 20 ms cadence. A packet is bad if it was lost or more
than 20 ms late. After all callers have left, the audio that some of them received is decoded
by ffmpeg and checked: their own room's tones and no others, level, clipping, gaps.`,
		SilenceUsage: true, SilenceErrors: true}
	f := root.PersistentFlags()
	o.shape.flags(f)
	f.StringVar(&o.node, "node", "", "the node's `EXECUTABLE`; default: built from ./cmd/conclave")
	f.BoolVar(&o.json, "json", false, "print JSON lines")
	f.Float64Var(&o.bad, "bad", 1, "`PERCENT` of the packets that may be bad")
	f.DurationVar(&o.limit, "limit", 0, "additional limit on the 99.9th percentile of lateness; 0: none")
	f.IntVar(&o.nodeCPU, "node-cpu", 0, "CPU of the node; -1: any")
	f.IntVar(&o.callerCPU, "caller-cpu", 1, "CPU of the callers; -1: any")
	f.StringVar(&o.profiles, "profiles", "", "`DIRECTORY` for the node's profiles: cpu, memory, goroutines")
	f.BoolVar(&o.busy, "busy", false, "continue if the tool itself was late because the machine is busy: memory and CPU time stay "+
		"valid, lateness does not")
	f.StringVar(&o.ports.rtp, "rtp", p.rtp, "`FROM-TO`: the node's ports for RTP")
	f.BoolVar(&o.srtp, "srtp", false, "all callers demand SRTP, with AES_CM_128_HMAC_SHA1_80")
	f.BoolVar(&o.onePort, "one-port", false, "all callers send from one address and port, so that each needs a port of the node")
	f.BoolVar(&o.autoGain, "auto-gain", true, "the node's setting; without it, rooms of two are forwarded like two-party calls")
	f.BoolVar(&o.defaults, "defaults", false, "start \"conclave run\" with its default settings, which include admission control")
	root.AddCommand(holdCommand(o), rampCommand(o), soakCommand(o), videoCommand(o))
	root.AddCommand(registerCommand(o), compareCommand(o), burstCommand(o), floodCommand(o))
	return root
}

func holdCommand(o *options) *cobra.Command {
	c := &cobra.Command{Use: "hold", Short: "Hold a fixed number of callers, and report the results", Args: cobra.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) error { return o.hold(cmd.Context(), cmd.OutOrStdout()) }}
	c.Flags().IntVar(&o.first, "callers", 100, "number of callers")
	c.Flags().DurationVar(&o.fill, "fill", 0, "dial for at most this time, also again after a 503, and hold those whom the node has admitted")
	c.Flags().IntVar(&o.commands.ToCalls, "call-commands", 0, "mute or unmute this many calls a second through the API, and read the "+
		"events; needs --listen 0")
	c.Flags().IntVar(&o.commands.ToRooms, "room-commands", 0, "the same for whole conferences")
	o.stepFlags(c)
	return c
}

func rampCommand(o *options) *cobra.Command {
	c := &cobra.Command{Use: "ramp", Short: "Add callers until audio is late", Args: cobra.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) error {
			_, err := o.ramp(cmd.Context(), cmd.OutOrStdout())
			return err
		}}
	o.rampFlags(c)
	o.stepFlags(c)
	return c
}

func (o *options) stepFlags(c *cobra.Command) {
	c.Flags().DurationVar(&o.duration, "for", 20*time.Second, "measuring time of each step")
	c.Flags().BoolVar(&o.janus, "janus", false, "measure the AudioBridge of Janus instead of a node")
	c.Flags().BoolVar(&o.rtpengine, "rtpengine", false, "measure rtpengine in user space instead of a node; needs --room-size 2")
}

func (o *options) rampFlags(c *cobra.Command) {
	c.Flags().IntVar(&o.first, "from", 100, "callers of the first step")
	c.Flags().IntVar(&o.step, "step", 100, "callers added in each step")
}

// bare measures the system calls beside a run with so many callers.
func (o *options) bare(ctx context.Context, callers int) (time.Duration, error) {
	span := min(o.duration/4, 3*time.Second)
	return load.Bare(ctx, o.nodeCPU, callers, span)
}
