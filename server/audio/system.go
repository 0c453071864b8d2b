package audio

import (
	"context"
	"fmt"
	"net/netip"
	"strings"
	"sync/atomic"

	"github.com/hashicorp/go-hclog"
	"github.com/jonboulle/clockwork"

	"github.com/conclave-voice/conclave/conference/mixer"
	"github.com/conclave-voice/conclave/media/addresses"
	"github.com/conclave-voice/conclave/media/codec"
	"github.com/conclave-voice/conclave/media/engine"
	"github.com/conclave-voice/conclave/media/garbage"
	"github.com/conclave-voice/conclave/media/link"
	"github.com/conclave-voice/conclave/media/overload"
	"github.com/conclave-voice/conclave/media/sockets"
	"github.com/conclave-voice/conclave/server/clustering"
	"github.com/conclave-voice/conclave/server/component"
	"github.com/conclave-voice/conclave/server/video"
	"github.com/conclave-voice/conclave/store"
)

// Config has a System's dependencies.
type Config struct {
	Settings
	SIP     []netip.AddrPort // RTP uses their hosts
	Public  addresses.Public
	Service *addresses.Service
	Site    string
	Cluster *clustering.Cluster // nil for a single node
	Clock   clockwork.Clock
	Logger  hclog.Logger
	// Callers counts those whose audio the node handles. A focus also mixes the callers of other nodes.
	Callers func() int
}

// System is a node's media.
type System struct {
	Ports   *sockets.Ports
	Codecs  *codec.Registry
	Engine  *engine.Engine
	Links   *link.Hub // nil for a single node
	Video   *video.System
	Garbage garbage.Collector

	config                Config
	detector              overload.Detector
	complexity            overload.Complexity
	shedder               overload.Shedder
	overloaded, audioGaps atomic.Bool
	capacity              atomic.Int64 // see overload.Detector
}

// New opens the ports. Close the system also after an error.
func New(c Config) (*System, error) {
	s := &System{config: c, detector: overload.Detector{Limit: float64(c.MaxMediaLoad) / 100}}
	first, last, err := c.Ports()
	if err != nil {
		return s, err
	}
	if s.Garbage.Limit, err = garbage.MemoryLimit(c.MemoryLimit); err != nil {
		c.Logger.Warn("cannot read the memory limit of the node's cgroup", "error", err, "fix", "set --memory-limit")
	}
	var other []netip.Addr
	for _, a := range c.SIP[1:] {
		other = append(other, a.Addr())
	}
	if s.Ports, err = sockets.NewPorts(c.SIP[0].Addr(), first, last, other...); err != nil {
		return s, fmt.Errorf("--rtp: %w", err)
	}
	s.Ports.Public, s.Ports.Service = c.Public, c.Service
	s.openCodecs()
	s.Engine = engine.New(0, engine.Sending(s.sending()))
	if err := s.openLinks(); err != nil {
		return s, err
	}
	s.Video, err = video.Open(video.Config{Ports: s.Ports, Cluster: c.Cluster, MaxRate: c.MaxVideoRate, Logger: c.Logger.Named("video")})
	s.Ports.Hold()
	return s, err
}

// openCodecs probes the codecs, and logs a line for each backend, with installation advice if it fails.
func (s *System) openCodecs() {
	s.Codecs = codec.All(mixer.MaxRate, false)
	var backends []string
	on, off := map[string][]string{}, map[string][]string{}
	why := map[string]error{}
	for _, c := range s.Codecs.Status() {
		if on[c.Backend] == nil && off[c.Backend] == nil {
			backends = append(backends, c.Backend)
		}
		name := fmt.Sprintf("%s/%d", c.Name, c.ClockRate)
		if c.Available {
			on[c.Backend] = append(on[c.Backend], name)
		} else {
			off[c.Backend], why[c.Backend] = append(off[c.Backend], name), c.Reason
		}
	}
	logger := s.config.Logger.Named("codec")
	for _, b := range backends {
		if list := on[b]; list != nil {
			logger.Info("codecs available", "backend", b, "codecs", list)
		}
		if list := off[b]; list != nil {
			logger.Info("codecs unavailable", "backend", b, "codecs", list, "reason", why[b])
		}
	}
}

// sending chooses and logs the method of sending audio.
func (s *System) sending() sockets.Method {
	logger := s.config.Logger.Named("media")
	if s.config.SendBatching == BatchOff {
		logger.Info("packets are sent one at a time", "reason", "--send-batching off")
		return sockets.OneByOne
	}
	m := sockets.Fastest()
	if m == sockets.OneByOne {
		logger.Info("packets are sent one at a time", "reason", "neither sendmmsg nor io_uring works here")
	} else {
		logger.Info("packets are sent in batches", "by", string(m))
	}
	return m
}

func (s *System) openLinks() error {
	if s.config.ForwardMedia != forwardMedia {
		s.config.Logger.Warn("the setting forward-media is obsolete: each node mixes its own callers; remove it from the configuration")
	}
	if s.config.Cluster == nil {
		return nil
	}
	conn, err := s.Ports.OpenLinks()
	if err != nil {
		return fmt.Errorf("--rtp: open the port for media links to other nodes: %w", err)
	}
	place := func(node string) store.Place {
		site, name, _ := strings.Cut(node, "/")
		return store.Place{Site: site, Node: name}
	}
	s.Links = link.NewHub(link.Config{Conn: conn, Address: conn.Addr(),
		Greet: func(ctx context.Context, node string, ours link.Terms) (link.Terms, error) {
			return s.config.Cluster.Foci().Greet(ctx, place(node), ours)
		},
		RequestRelay: func(ctx context.Context, node, of string) error {
			return s.config.Cluster.Foci().PassOn(ctx, place(node), of)
		},
		SameSite: func(node string) bool { return strings.HasPrefix(node, s.config.Site+"/") },
		Now:      s.Engine.Now, Logger: s.config.Logger.Named("voices")})
	return nil
}

// Mixing returns the settings of conferences' mixers.
func (s *System) Mixing() mixer.Config {
	return mixer.Config{MaxSpeakers: s.config.MaxSpeakers, AutoGain: s.config.AutoGain, Comfort: float64(s.config.ComfortNoise)}
}

// AddTo lists its components.
func (s *System) AddTo(l *component.List) {
	l.Add("garbage collection", func(ctx context.Context) error { return s.Garbage.Run(ctx, s.Engine) })
	l.Add("media", s.Engine.Run)
	l.Add("video", s.Video.Run)
}

// Close closes the ports that are open.
func (s *System) Close() error {
	if s.Links != nil {
		s.Links.Close()
	}
	if s.Video != nil {
		s.Video.Close()
	}
	if s.Ports != nil {
		s.Ports.Close()
	}
	return nil
}
