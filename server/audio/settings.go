package audio

import (
	"errors"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/conclave-voice/conclave/conference/mixer"
)

// Values of Settings.SendBatching.
const (
	BatchAuto = "auto" // by the system call that is fastest on this machine
	BatchOff  = "off"  // each packet by itself
)

// forwardMedia is the default of a setting that earlier releases had. Configurations may still have it.
const forwardMedia = "auto"

// Settings are the operator's. Package settings has their help texts.
type Settings struct {
	RTP                       string // FROM-TO
	ForwardMedia              string // obsolete
	CustomerCPU, MaxMediaLoad int    // percent; 0: no limit
	MaxVideoRate              int    // Mbit/s; 0: no video
	LoadRelief                bool   // load shedding
	MaxSpeakers               int
	AutoGain                  bool
	ComfortNoise              int // dBm0; 0: none
	SendBatching              string
	MemoryLimit               int // MiB; 0: that of the cgroup
}

// Defaults returns the default settings.
func Defaults() Settings {
	return Settings{RTP: "20000-29999", ForwardMedia: forwardMedia, CustomerCPU: 6, MaxVideoRate: 500, LoadRelief: true,
		MaxSpeakers: mixer.DefaultSpeakers, AutoGain: true, ComfortNoise: -60, SendBatching: BatchAuto}
}

// Check validates the settings, except for the ports.
func (c Settings) Check() error {
	switch {
	case c.CustomerCPU < 0 || c.CustomerCPU > 100:
		return fmt.Errorf("--customer-cpu %d: write a percentage, 1 to 100, or 0 for no limit", c.CustomerCPU)
	case c.MemoryLimit != 0 && (c.MemoryLimit < 256 || c.MemoryLimit > 1<<30):
		return fmt.Errorf("--memory-limit %d: write at least 256 MiB, or 0 for the limit of the node's cgroup", c.MemoryLimit)
	case c.MaxVideoRate < 0:
		return fmt.Errorf("--max-video-rate %d: write Mbit/s, or 0 for no video", c.MaxVideoRate)
	case c.MaxMediaLoad < 0 || c.MaxMediaLoad > 100:
		return fmt.Errorf("--max-media-load %d: write a percentage, 1 to 100, or 0 for no limit", c.MaxMediaLoad)
	case c.MaxSpeakers < 1 || c.MaxSpeakers > 32:
		return fmt.Errorf("--max-speakers %d: write 1 to 32; more than a few simultaneous speakers are unintelligible", c.MaxSpeakers)
	case c.ComfortNoise != 0 && (c.ComfortNoise < -90 || c.ComfortNoise > -40):
		return fmt.Errorf("--comfort-noise %d: write a level in dBm0, -90 to -40, or 0 for none", c.ComfortNoise)
	case c.SendBatching != BatchAuto && c.SendBatching != BatchOff:
		return fmt.Errorf("--send-batching %q: write %s (by io_uring, where the machine allows it) or %s",
			c.SendBatching, BatchAuto, BatchOff)
	case !slices.Contains([]string{forwardMedia, "direct", "relay"}, c.ForwardMedia):
		return fmt.Errorf("--forward-media %q: leave it out; it has no effect any more", c.ForwardMedia)
	}
	return nil
}

// Ports returns the range of RTP ports.
func (c Settings) Ports() (first, last uint16, err error) {
	from, to, ok := strings.Cut(c.RTP, "-")
	a, errA := strconv.ParseUint(strings.TrimSpace(from), 10, 16)
	b, errB := strconv.ParseUint(strings.TrimSpace(to), 10, 16)
	if err := errors.Join(errA, errB); !ok || err != nil || a < 1024 || b <= a {
		return 0, 0, fmt.Errorf("--rtp %q: write FROM-TO with two ports from 1024 to 65535, the first the lower, such as 20000-29999",
			c.RTP)
	}
	return uint16(a), uint16(b), nil
}
