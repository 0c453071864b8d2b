package video

import (
	"context"
	"fmt"
	"runtime"
	"time"

	"github.com/hashicorp/go-hclog"
	"github.com/jonboulle/clockwork"
	"golang.org/x/sync/errgroup"

	"github.com/conclave-voice/conclave/media/link"
	"github.com/conclave-voice/conclave/media/sockets"
	"github.com/conclave-voice/conclave/media/video/phone"
	"github.com/conclave-voice/conclave/media/video/sfu"
	"github.com/conclave-voice/conclave/media/video/webrtc"
	"github.com/conclave-voice/conclave/server/clustering"
)

const (
	// MinPorts is the smallest RTP range that can spare a pair for video.
	MinPorts = 16
	// PortsFix is the advice for a smaller one.
	PortsFix = "give --rtp at least 16 ports, or set --max-video-rate 0"
	// maxBusy is the share of its time that a socket's goroutine may be busy before video is shed.
	maxBusy = 0.8
)

// Config has the dependencies of video.
type Config struct {
	Ports   *sockets.Ports
	Cluster *clustering.Cluster // nil outside a cluster
	// MaxRate is the Mbit/s sent above which video is shed. 0 turns video off.
	MaxRate int
	Logger  hclog.Logger
}

// System is the video of a node. Create one with Open, and call Run.
type System struct {
	Router *sfu.Router

	pairs      []*sockets.VideoPair
	browsers   *webrtc.Server // nil if video is off
	phones     *phone.Pool
	links      *link.Hub // nil then, and outside a cluster
	balancedAt time.Time
}

// Open takes the ports: browsers use the even ones, and other nodes the first odd one. Close the system.
func Open(c Config) (*System, error) {
	s := &System{balancedAt: time.Now()}
	if err := s.takePorts(c); err != nil {
		s.Close()
		return nil, fmt.Errorf("open a port of --rtp for video, at the address of --sip: %w", err)
	}
	config := sfu.Config{MaxBitrate: c.MaxRate * 1e6, Clock: clockwork.NewRealClock(), Logger: c.Logger}
	if c.Cluster != nil && len(s.pairs) > 0 {
		began, socket := time.Now(), s.pairs[0].RTCP
		s.links = link.NewHub(link.Config{
			Conn: socket, Address: socket.Addr(), Greet: c.Cluster.Foci().GreetVideo, Logger: c.Logger,
			Now:     func() time.Duration { return time.Since(began) },
			Deliver: func(node string, datagram []byte) { s.Router.Receive(node, datagram) },
		})
		c.Cluster.ServeVideo(s.links)
		config.Send = s.links.Send
	}
	s.Router = sfu.NewRouter(config)
	s.phones = phone.NewPool(s.Router, c.Ports, c.Logger)
	var at []*sockets.VideoSocket
	for _, pair := range s.pairs {
		at = append(at, pair.RTP)
	}
	if len(at) > 0 {
		s.browsers = webrtc.NewServer(s.Router, at, c.Ports.Public, c.Logger)
	}
	return s, nil
}

// takePorts takes a pair for every second processor, which leaves the others to audio.
func (s *System) takePorts(c Config) error {
	if c.MaxRate == 0 {
		return nil
	}
	pairs := min(max(runtime.NumCPU()/2, 1), 2*c.Ports.Pairs()/MinPorts)
	if pairs == 0 {
		c.Logger.Warn("video is off because the RTP range is too small", "fix", PortsFix)
	}
	for _, own := range c.Ports.Addrs() {
		for range pairs {
			pair, err := c.Ports.OpenVideo(own)
			if err != nil {
				return err
			}
			s.pairs = append(s.pairs, pair)
		}
	}
	return nil
}

// Browsers returns the server for browsers, or nil if video is off.
func (s *System) Browsers() *webrtc.Server {
	return s.browsers
}

// Phones returns the pool for SIP phones, or nil if video is off.
func (s *System) Phones() *phone.Pool {
	return s.phones
}

// Run forwards until ctx is done.
func (s *System) Run(ctx context.Context) error {
	parts, ctx := errgroup.WithContext(ctx)
	parts.Go(func() error { return s.Router.Run(ctx) })
	if s.browsers != nil {
		parts.Go(func() error { return s.browsers.Run(ctx) })
	}
	if s.links != nil {
		parts.Go(func() error { return s.links.Run(ctx) })
	}
	return parts.Wait()
}

// Balance sheds or restores video. One goroutine calls it about once a second.
func (s *System) Balance(audioStrained bool) {
	var busiest time.Duration
	for _, pair := range s.pairs {
		busiest = max(busiest, pair.RTP.Busy())
	}
	s.Router.Balance(sfu.Pressure{Audio: audioStrained, Video: busiest.Seconds() > maxBusy*time.Since(s.balancedAt).Seconds()})
	s.balancedAt = time.Now()
}

// Close releases the ports.
func (s *System) Close() {
	for _, pair := range s.pairs {
		pair.Close()
	}
}
