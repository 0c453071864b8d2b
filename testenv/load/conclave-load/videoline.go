package main

import (
	"encoding/json"
	"fmt"
	"io"
	"slices"
	"time"

	"github.com/conclave-voice/conclave/testenv/load/video"
)

const (
	receptionHeading = "packets/s  Mbit/s  pictures  broken   delay ms   audio ms  lost"
	videoHeading     = "server    " + receptionHeading + "     CPU  µs/packet  video only     MB   first ms"
	sheddingHeading  = "second  step  " + receptionHeading
)

// reception has the participants' receive statistics. docs/contributor/measuring.md explains the columns.
type reception struct {
	Packets      float64 `json:"packetsPerSecond"`
	Megabits     float64 `json:"megabitsPerSecond"`
	Delivered    float64 `json:"picturesPercent"`
	Broken       int     `json:"brokenPictures"`
	Padding      int     `json:"paddingPackets"`
	Feedback     int     `json:"feedbackPackets"`
	DelayP50     float64 `json:"delayP50Ms"`
	DelayP99     float64 `json:"delayP99Ms"`
	AudioPackets int     `json:"audioPackets"`
	AudioP50     float64 `json:"audioP50Ms"`
	AudioP99     float64 `json:"audioP99Ms"`
	AudioLost    int     `json:"audioLost"`
}

func (o *videoOptions) reception(t video.Tally) reception {
	return reception{
		Packets: float64(t.Packets) / t.Span.Seconds(), Megabits: 8e-6 * float64(t.Bytes) / t.Span.Seconds(),
		Delivered: o.delivered(t), Broken: t.Broken, Padding: t.Padding, Feedback: t.Feedback,
		DelayP50: 1e3 * t.Delay.Quantile(0.5).Seconds(), DelayP99: 1e3 * t.Delay.Quantile(0.99).Seconds(),
		AudioP50: 1e3 * t.AudioLateness.Quantile(0.5).Seconds(), AudioP99: 1e3 * t.AudioLateness.Quantile(0.99).Seconds(),
		AudioPackets: t.AudioPackets, AudioLost: t.AudioLost,
	}
}

// delivered is the percentage of the pictures that all tiles would get at the full frame rate.
func (o *videoOptions) delivered(t video.Tally) float64 {
	return 100 * float64(t.Pictures) / (float64(o.rooms*o.size*(o.size-1)*video.FrameRate) * t.Span.Seconds())
}

func (r reception) String() string {
	return fmt.Sprintf("%9.0f %7.1f %7.1f %% %7d %5.1f/%-4.1f %5.1f/%-4.1f %5d",
		r.Packets, r.Megabits, r.Delivered, r.Broken, r.DelayP50, r.DelayP99, r.AudioP50, r.AudioP99, r.AudioLost)
}

type videoLine struct {
	Server string `json:"server"`
	reception
	CPU         float64 `json:"cpuPercent"`
	PerPacket   float64 `json:"microsPerPacket"`
	VideoOnly   float64 `json:"videoMicrosPerPacket"`
	Memory      float64 `json:"videoMegabytes"`
	FirstMedian int64   `json:"firstPictureMedianMs"`
	FirstMax    int64   `json:"firstPictureMaxMs"`
}

func (o *videoOptions) videoLine(server string, without, with videoWindow, waits []time.Duration) videoLine {
	busy := func(w videoWindow) float64 { return (w.after.CPU - w.before.CPU).Seconds() / w.Span.Seconds() }
	r := o.reception(with.Tally)
	slices.Sort(waits)
	return videoLine{
		Server: server, reception: r, CPU: 100 * busy(with), Memory: float64(with.after.Memory-without.after.Memory) / 1e6,
		PerPacket: 1e6 * busy(with) / r.Packets, VideoOnly: 1e6 * (busy(with) - busy(without)) / r.Packets,
		FirstMedian: waits[len(waits)/2].Milliseconds(), FirstMax: slices.Max(waits).Milliseconds(),
	}
}

func (l videoLine) String() string {
	return fmt.Sprintf("%-9s %s %5.1f %% %10.2f %11.2f %6.1f %5d/%d",
		l.Server, l.reception, l.CPU, l.PerPacket, l.VideoOnly, l.Memory, l.FirstMedian, l.FirstMax)
}

type sheddingLine struct {
	Second int `json:"second"`
	Step   int `json:"step"`
	reception
}

func (l sheddingLine) String() string {
	return fmt.Sprintf("%6d %5d  %s", l.Second, l.Step, l.reception)
}

func (o *videoOptions) heading(out io.Writer, text string) {
	if !o.json {
		fmt.Fprintln(out, text)
	}
}

func (o *videoOptions) row(out io.Writer, l fmt.Stringer) {
	if o.json {
		_ = json.NewEncoder(out).Encode(l) // like Fprintln
	} else {
		fmt.Fprintln(out, l)
	}
}
