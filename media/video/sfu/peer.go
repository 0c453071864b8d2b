package sfu

import (
	"slices"
	"sync/atomic"
	"time"

	"github.com/conclave-voice/conclave/media/video"
	"github.com/conclave-voice/conclave/media/video/selection"
)

// idleTime is after how long without packets video counts as stopped.
const idleTime = 2 * time.Second

// Transport sends to an endpoint. Its methods must not block or call the Peer.
type Transport interface {
	// WriteRTP may overwrite the packet, and has capacity for an authentication tag behind it.
	WriteRTP(packet []byte)
	WriteRTCP(packet []byte)
}

// Format is a negotiated codec.
type Format struct {
	Codec       video.Codec
	PayloadType uint8
	RTX         uint8 // the payload type of its retransmissions (RFC 4588); 0: they repeat the packet as it was
}

// Extensions are the ids of negotiated RTP header extensions; 0 for those that are not.
type Extensions struct {
	Mid, Rid, RepairedRid uint8 // RFC 9143, RFC 8852
	TransportSequence     uint8 // for congestion feedback; sent only with RTX
}

// Slot is a stream to an endpoint. Its sequence numbers begin at 1, so an SRTP key must never get the same SSRC twice.
type Slot struct{ SSRC, RTX uint32 }

// PeerConfig is the result of a negotiation.
type PeerConfig struct {
	Transport Transport
	// In are the formats that the endpoint sends. Out are those that it receives, the preferred one first.
	In, Out    []Format
	Extensions Extensions
	Slots      []Slot
	CNAME      string
	// InitialBandwidth replaces the cautious first estimate, in bit/s, unless it is 0.
	InitialBandwidth int
	// NACK is set if the endpoint retransmits on request. Otherwise a loss makes us ask for a key frame.
	NACK bool
	// HasParameterSets is set if the endpoint has got those of its one H.264 source by SDP.
	HasParameterSets bool
	// RequestKeyFrame is called beside each PLI, for an endpoint that needs another signal. It may be nil.
	RequestKeyFrame func()
	// Unannounced is set for a phone, which does not say whether its camera is on. Its sources exist while packets arrive.
	Unannounced bool
	// Changed is called when Status has changed. It may be nil. Like RequestKeyFrame, it must not block or call the Peer.
	Changed func()
}

// Encoding is a layer that an endpoint sends. Without header extensions, Mid and Rid are empty.
type Encoding struct {
	video.Layer
	Mid string `json:"mid"`
	Rid string `json:"rid"`
}

// Notice is the reason why an endpoint has less video than it wants.
type Notice string

const (
	RoomLimit    Notice = "room-limit"
	AccountLimit Notice = "account-limit"
	AccountOff   Notice = "account-off"
	NoFunds      Notice = "no-funds"
	Overload     Notice = "overload"
	LowBandwidth Notice = "bandwidth"
)

// Status is the state reported to an endpoint.
type Status struct {
	Tiles   []Tile                `json:"tiles,omitempty"`   // by rank
	Send    [video.Kinds]LayerSet `json:"send"`              // the layers to encode
	Speaker string                `json:"speaker,omitempty"` // the latest but itself
	Notice  Notice                `json:"notice,omitempty"`
}

// Tile is a source that an endpoint may see.
type Tile struct {
	video.Source
	Slot       int   `json:"slot"`       // an index of PeerConfig.Slots, or selection.Paused
	VoiceDelay int64 `json:"voiceDelay"` // ms by which the picture should be held back for lip sync
}

// Stats are the figures of a peer.
type Stats struct {
	Active time.Duration // in which it has sent or received video
	Demand bool          // video flows now, or would without a limit

	PacketsIn, PacketsOut uint64
	Lost                  uint64 // on the way from the endpoint, before repair
	Retransmitted         uint64 // to the endpoint
	KeyFrameRequests      uint64 // by the endpoint
	Bandwidth             int    // the estimate toward the endpoint, in bit/s
}

// Peer is the video of one endpoint, in both directions. It forwards once it is started and a member of a room. Its methods are safe
// for concurrent use.
type Peer struct {
	config PeerConfig
	// room's lock guards all of the following. It is the room that the peer was in last, and at first an empty one.
	room atomic.Pointer[Room]

	member          *member // nil outside a room
	started, closed bool
	suspended       Notice
	up              uplink
	down            downlink
	reportTimer     timer
	status          Status
	stats           Stats
	activeAt        time.Duration // of the last picture in either direction
}

// NewPeer returns a peer that has published nothing and has an empty view. Close it.
func (r *Router) NewPeer(c PeerConfig) *Peer {
	p := &Peer{config: c}
	p.room.Store(&Room{router: r})
	p.up.init(p)
	p.down.init(p)
	r.load.Peers.Add(1)
	return p
}

// lock locks the peer's room, and returns it.
func (p *Peer) lock() *Room {
	for {
		r := p.room.Load()
		r.lock()
		if p.room.Load() == r {
			return r
		}
		r.mu.Unlock()
	}
}

// change runs f under the lock, and has the room consider the result.
func (p *Peer) change(f func()) {
	r := p.lock()
	defer r.mu.Unlock()
	f()
	r.replan()
}

// Start reports that the transport can send.
func (p *Peer) Start() { p.change(func() { p.started = true }) }

// Publish declares the layers of a source, up to video.MaxLayers. None turn it off.
func (p *Peer) Publish(kind video.Kind, encodings []Encoding) {
	p.change(func() { p.up.published[kind] = slices.Clone(encodings[:min(len(encodings), video.MaxLayers)]) })
}

// SetView declares what the endpoint shows.
func (p *Peer) SetView(v selection.View) { p.change(func() { p.down.view = v }) }

// Suspend stops video in both directions at once. An empty reason resumes it.
func (p *Peer) Suspend(reason Notice) {
	p.change(func() {
		p.suspended = reason
		if reason != "" && p.member != nil {
			p.member.removeTracks()
			p.down.stop()
		}
	})
}

// Status returns the current status, which must not be modified.
func (p *Peer) Status() Status {
	defer p.lock().mu.Unlock()
	return p.status
}

// SourceLacks reports whether a source that the endpoint may see has no layer in a codec.
func (p *Peer) SourceLacks(c video.Codec) bool {
	r := p.lock()
	defer r.mu.Unlock()
	return p.member != nil && p.member.Sees && slices.ContainsFunc(r.tracks, func(t *track) bool {
		return t.member != p.member && t.member.shownIn(p.member.Group) &&
			!slices.ContainsFunc(t.layers, func(l *layer) bool { return l.Codec == c })
	})
}

// Stats returns the figures so far.
func (p *Peer) Stats() Stats {
	defer p.lock().mu.Unlock()
	stats := p.stats
	stats.Bandwidth = p.down.bandwidth()
	return stats
}

// Close ends the peer. When it returns, the transport is not used any more.
func (p *Peer) Close() {
	p.change(func() {
		p.leave()
		if !p.closed {
			p.closed = true
			p.room.Load().router.load.Peers.Add(-1)
		}
	})
}

func (p *Peer) enabled() bool { return p.started && p.suspended == "" }

// moveTo hands the peer to another room's lock.
func (p *Peer) moveTo(next *Room) {
	if p.room.Load() != next {
		p.change(func() {
			p.leave()
			p.room.Store(next)
		})
	}
}

func (p *Peer) leave() {
	if m := p.member; m != nil {
		m.removeTracks()
		p.down.stop()
		m.Peer, p.member, p.stats.Demand = nil, nil, false
		p.setStatus(Status{})
	}
}

func (p *Peer) setStatus(s Status) {
	old := p.status
	same := slices.Equal(s.Tiles, old.Tiles) && s.Send == old.Send && s.Speaker == old.Speaker && s.Notice == old.Notice
	p.status = s
	if !same && p.config.Changed != nil {
		p.config.Changed()
	}
}

// countActive adds the time since the previous packet, unless that was a pause.
func (p *Peer) countActive(now time.Duration) {
	if now-p.activeAt < idleTime {
		p.stats.Active += now - p.activeAt
	}
	p.activeAt = now
}

func (p *Peer) tick(r *Room) {
	if !p.started {
		return
	}
	p.up.tick(r.now)
	p.down.tick(r)
	if p.reportTimer.due(r.now, reportInterval) {
		p.report(r)
	}
}
