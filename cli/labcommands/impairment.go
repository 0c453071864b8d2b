package labcommands

import (
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"github.com/conclave-voice/conclave/testenv/wan"
)

// impairmentFlags configure a link's impairment.
type impairmentFlags struct {
	perfect                         bool
	delay, jitter, holdBack, buffer time.Duration
	up, down                        time.Duration
	loss, duplicate, reorder        percentage
	rate                            bitRate
	maxPacket                       int
	set                             map[string]func(*wan.Impairment) // by the flag's name
}

func newImpairmentFlags() *impairmentFlags {
	f := &impairmentFlags{}
	f.set = map[string]func(*wan.Impairment){
		"delay": func(i *wan.Impairment) { i.Delay = f.delay }, "jitter": func(i *wan.Impairment) { i.Jitter = f.jitter },
		"loss": func(i *wan.Impairment) { i.Loss = float64(f.loss) }, "duplicate": func(i *wan.Impairment) { i.Duplicate = float64(f.duplicate) },
		"reorder": func(i *wan.Impairment) { i.Reorder = float64(f.reorder) }, "hold-back": func(i *wan.Impairment) { i.HoldBack = f.holdBack },
		"rate": func(i *wan.Impairment) { i.Rate = int64(f.rate) }, "buffer": func(i *wan.Impairment) { i.Buffer = f.buffer },
		"max-packet": func(i *wan.Impairment) { i.MaxPacket = f.maxPacket },
		"up":         func(i *wan.Impairment) { i.Up = f.up }, "down": func(i *wan.Impairment) { i.Down = f.down },
	}
	return f
}

func (f *impairmentFlags) flags(cmd *cobra.Command) {
	flags := cmd.Flags()
	flags.DurationVar(&f.delay, "delay", 0, "`TIME` by which every packet is delayed")
	flags.DurationVar(&f.jitter, "jitter", 0, "additional delay of up to this `TIME`, uniformly distributed; packet order is kept")
	flags.Var(&f.loss, "loss", "`PERCENTAGE` of packets that are lost, such as 5%")
	flags.Var(&f.duplicate, "duplicate", "`PERCENTAGE` of packets that arrive twice")
	flags.Var(&f.reorder, "reorder", "`PERCENTAGE` of packets that are reordered")
	flags.DurationVar(&f.holdBack, "hold-back", 0, "`TIME` by which reordered packets are held back; 0: 20ms")
	flags.Var(&f.rate, "rate", "bandwidth in `BITS` per second, such as 256kbit or 2mbit; 0: no limit")
	flags.DurationVar(&f.buffer, "buffer", 0, "maximum `TIME` that a packet queues for the rate limit before it is dropped; 0: 200ms")
	flags.IntVar(&f.maxPacket, "max-packet", 0, "`OCTETS`: larger packets are silently dropped, as in an MTU black hole; 0: no limit")
	flags.DurationVar(&f.up, "up", 0, "`TIME` that a flapping link stays up")
	flags.DurationVar(&f.down, "down", 0, "`TIME` that a flapping link stays down; 0: it does not flap")
	flags.BoolVar(&f.perfect, "perfect", false, "remove all impairments")
	for _, name := range []string{"loss", "duplicate", "reorder", "rate"} {
		flags.Lookup(name).DefValue = "" // an omitted flag keeps the current value, not 0
	}
}

// given reports whether any impairment flag is set.
func (f *impairmentFlags) given(cmd *cobra.Command) bool {
	return slices.ContainsFunc(slices.Collect(maps.Keys(f.set)), cmd.Flags().Changed)
}

// apply sets the fields whose flags were given.
func (f *impairmentFlags) apply(cmd *cobra.Command, i *wan.Impairment) {
	for name, set := range f.set {
		if cmd.Flags().Changed(name) {
			set(i)
		}
	}
}

// percentage is a share, written as 5%.
type percentage float64

func (p *percentage) String() string { return wan.ShareText(float64(*p)) }
func (*percentage) Type() string     { return "percentage" }

func (p *percentage) Set(s string) error {
	share, err := wan.ParseShare(s)
	*p = percentage(share)
	return err
}

// bitRate is in bits a second, written as 256kbit.
type bitRate int64

func (r *bitRate) String() string { return wan.RateText(int64(*r)) }
func (*bitRate) Type() string     { return "rate" }

func (r *bitRate) Set(s string) error {
	bits, err := wan.ParseRate(s)
	*r = bitRate(bits)
	return err
}

// stateText describes the state of a direction.
func stateText(s wan.State) string {
	words := []string{}
	if s.Cut {
		words = append(words, "CUT")
	}
	if len(s.CutOnly) > 0 {
		words = append(words, "CUT for "+strings.Join(s.CutOnly, ", "))
	}
	words = append(words, s.Impairment.String())
	for _, class := range slices.Sorted(maps.Keys(s.Classes)) {
		words = append(words, class+": "+s.Classes[class].String())
	}
	return strings.Join(words, "; ")
}
