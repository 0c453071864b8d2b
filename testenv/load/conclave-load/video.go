package main

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"strconv"
	"time"

	"github.com/spf13/cobra"
	"golang.org/x/sync/errgroup"

	"github.com/conclave-voice/conclave/testenv/load"
	"github.com/conclave-voice/conclave/testenv/load/janus"
	"github.com/conclave-voice/conclave/testenv/load/video"
)

const (
	// unlimitedRate is a --max-video-rate that one CPU cannot reach.
	unlimitedRate = 100_000
	// rampSeconds is how long bandwidth estimation may take until all tiles are forwarded.
	rampSeconds = 20
	// newcomerPause keeps a server from merging the key-frame requests of two newcomers.
	newcomerPause = 1100 * time.Millisecond
)

// cameraBitrates are those of the meeting page, by height.
var cameraBitrates = map[int]int{180: 110_000, 360: 450_000, 720: 1_400_000}

type videoOptions struct {
	*options
	rooms, size, height, newcomers, maxRate int
	span                                    time.Duration
	compare                                 bool
	clips                                   []*video.Clip
}

func videoCommand(shared *options) *cobra.Command {
	o := &videoOptions{options: shared}
	c := &cobra.Command{Use: "video", Short: "Measure CPU time per video packet, and time to the first picture", Args: cobra.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) error {
			for _, name := range []string{"speakers", "others", "codecs", "listen", "keep", "rate", "limit", "srtp", "one-port"} {
				if cmd.Flags().Changed(name) {
					return fmt.Errorf("--%s does not apply to video; leave it out", name)
				}
			}
			return o.run(cmd.Context(), cmd.OutOrStdout())
		}}
	f := c.Flags()
	f.IntVar(&o.rooms, "rooms", 10, "number of rooms; everybody sends a camera, and watches the others")
	f.IntVar(&o.height, "height", 360, "`PIXELS` of the cameras: 180, 360 or 720")
	f.IntVar(&o.newcomers, "newcomers", 10, "`N` participants join afterwards, one by one, and wait for their first picture")
	f.DurationVar(&o.span, "for", 20*time.Second, "measuring time")
	f.BoolVar(&o.compare, "janus", false, "also measure the VideoRoom of Janus")
	f.IntVar(&o.maxRate, "max-video-rate", 0, "give the node this limit in `MBIT/S`, and show its load shedding second by second")
	return c
}

func (o *videoOptions) check() error {
	o.size, _ = strconv.Atoi(o.roomSize)
	switch {
	case o.size < 2 || o.size > video.MaxTiles+1:
		return fmt.Errorf("--room-size %s: write 2 to %d, so that everybody sees all others", o.roomSize, video.MaxTiles+1)
	case cameraBitrates[o.height] == 0:
		return fmt.Errorf("--height %d: write 180, 360 or 720", o.height)
	case o.rooms < 1 || o.newcomers < 1 || o.span < time.Second:
		return errors.New("--rooms and --newcomers must be at least 1, and --for at least 1s")
	case o.compare && o.maxRate != 0:
		return errors.New("--max-video-rate applies only to a node; leave out --janus")
	}
	return nil
}

func (o *videoOptions) run(ctx context.Context, out io.Writer) error {
	if err := o.check(); err != nil {
		return err
	}
	program, clean, err := o.ready(ctx)
	if err != nil {
		return err
	}
	defer clean()
	heights := []int{o.height}
	if o.maxRate != 0 && o.height > 180 { // the first step of shedding needs a smaller layer
		heights = []int{180, o.height}
	}
	for _, height := range heights {
		clip, err := video.Record(ctx, height, cameraBitrates[height])
		if err != nil {
			return err
		}
		o.clips = append(o.clips, clip)
	}
	if err := o.runNode(ctx, out, program); err != nil || !o.compare {
		return err
	}
	return o.runJanus(ctx, out)
}

// videoServer is a server under measurement.
type videoServer struct {
	video.Server
	name    string
	figures func(context.Context) (load.Figures, error)
	profile func() error
}

func (o *videoOptions) runNode(ctx context.Context, out io.Writer, program string) error {
	settings := o.target(program)
	if o.maxRate != 0 || !o.defaults {
		settings.Flags = append(settings.Flags, "--max-video-rate", strconv.Itoa(cmp.Or(o.maxRate, unlimitedRate)))
	}
	target, err := load.StartTarget(ctx, settings)
	if err != nil {
		return err
	}
	defer target.Stop()
	rooms, err := target.AddRooms(ctx, o.rooms)
	if err != nil {
		return err
	}
	s := videoServer{Server: video.Node{HTTP: settings.HTTP, Rooms: rooms}, name: "Conclave", figures: target.Figures,
		profile: func() error { return o.profile(ctx, target, "video", o.span) }}
	if o.maxRate != 0 {
		o.heading(out, sheddingHeading)
		return o.showShedding(ctx, out, s)
	}
	o.heading(out, videoHeading)
	return o.measureServer(ctx, out, s)
}

func (o *videoOptions) runJanus(ctx context.Context, out io.Writer) error {
	peer, err := janus.StartVideoRoom(ctx, o.nodeCPU, o.ports.http, o.rooms)
	if err != nil {
		return err
	}
	defer peer.Stop()
	return o.measureServer(ctx, out, videoServer{Server: video.VideoRoom{VideoRoom: peer}, name: "Janus",
		profile: func() error { return nil },
		figures: func(context.Context) (f load.Figures, err error) {
			f.CPU, f.Memory, err = peer.Usage()
			return f, err
		}})
}

// videoWindow is a span of time, as the participants and the server saw it.
type videoWindow struct {
	video.Tally
	before, after load.Figures
}

func (s videoServer) observe(ctx context.Context, crowd *video.Crowd, span time.Duration) (w videoWindow, err error) {
	if w.before, err = s.figures(ctx); err != nil {
		return w, err
	}
	if w.Tally, err = crowd.Observe(ctx, span); err != nil {
		return w, err
	}
	w.after, err = s.figures(ctx)
	return w, err
}

func (o *videoOptions) measureServer(ctx context.Context, out io.Writer, s videoServer) error {
	crowd, err := video.Join(ctx, s.Server, o.rooms, o.size, o.clips)
	if err != nil {
		return err
	}
	defer crowd.Leave()
	if _, err := crowd.Observe(ctx, min(o.span/2, settle)); err != nil {
		return err
	}
	without, err := s.observe(ctx, crowd, o.span/2)
	if err != nil {
		return err
	}
	if err := o.startVideo(ctx, crowd); err != nil {
		return err
	}
	var profiling errgroup.Group
	profiling.Go(s.profile)
	with, err := s.observe(ctx, crowd, o.span)
	if err = errors.Join(err, profiling.Wait()); err != nil {
		return err
	}
	if with.Packets == 0 {
		return fmt.Errorf("%s has forwarded no picture that could be decoded", s.name)
	}
	waits, err := o.firstPictures(ctx, crowd)
	if err != nil {
		return err
	}
	l := o.videoLine(s.name, without, with, waits)
	o.row(out, l)
	if l.Delivered < 100-o.bad && !o.busy {
		return fmt.Errorf("only %.1f %% of the pictures arrived: %s or the tool is overloaded; use fewer --rooms", l.Delivered, s.name)
	}
	return l.record()
}

// startVideo waits for a second with all pictures and no bandwidth probes. If there is none, the report shows it.
func (o *videoOptions) startVideo(ctx context.Context, crowd *video.Crowd) error {
	if err := crowd.StartVideo(ctx); err != nil {
		return err
	}
	for range rampSeconds {
		if t, err := crowd.Observe(ctx, time.Second); err != nil || o.delivered(t) > 99 && t.Padding == 0 {
			return err
		}
	}
	return nil
}

func (o *videoOptions) firstPictures(ctx context.Context, crowd *video.Crowd) (waits []time.Duration, _ error) {
	for i := range o.newcomers {
		if _, err := crowd.Observe(ctx, newcomerPause/time.Duration(o.rooms)); err != nil {
			return nil, err
		}
		wait, err := crowd.FirstPicture(ctx, i%o.rooms)
		if err != nil {
			return nil, err
		}
		waits = append(waits, wait)
	}
	return waits, nil
}

// showShedding ends the overload after a third of the time, because video comes back more slowly than it is shed.
func (o *videoOptions) showShedding(ctx context.Context, out io.Writer, s videoServer) error {
	crowd, err := video.Join(ctx, s.Server, o.rooms, o.size, o.clips)
	if err != nil {
		return err
	}
	defer crowd.Leave()
	if err := crowd.StartVideo(ctx); err != nil {
		return err
	}
	seconds := int(o.span.Seconds())
	for second := range seconds {
		if second == seconds/3 {
			crowd.Shrink()
		}
		w, err := s.observe(ctx, crowd, time.Second)
		if err != nil {
			return err
		}
		o.row(out, sheddingLine{Second: second + 1, Step: w.after.VideoShedding, reception: o.reception(w.Tally)})
	}
	return nil
}
