package sfu

import (
	"slices"
	"time"

	"github.com/conclave-voice/conclave/media/video"
	"github.com/conclave-voice/conclave/media/video/selection"
	"github.com/conclave-voice/conclave/media/video/stream"
)

const (
	// keyFrameInterval is the least time between two requests for a layer, however many receivers ask.
	keyFrameInterval = 500 * time.Millisecond
	// demandHold keeps a layer running after its last receiver, because speakers take turns, and restarting it costs a key frame.
	demandHold = 4 * time.Second
	// rateInterval is long enough to even out key frames.
	rateInterval = 2 * time.Second
)

// stallTime is how far a layer may fall behind the others before it counts as paused. A still screen has about one frame a second.
var stallTime = [video.Kinds]time.Duration{video.Camera: 500 * time.Millisecond, video.Screen: 2500 * time.Millisecond}

// The mixed voice of a source reaches a receiver this much later than its picture, which passes no jitter buffer.
const localVoiceDelay, remoteVoiceDelay = 50 * time.Millisecond, 100 * time.Millisecond

// track is a source that is on, and may be seen.
type track struct {
	room        *Room
	member      *member
	kind        video.Kind
	layers      []*layer
	since       int64         // Unix ms at its node; the earlier track has precedence
	announcedAt time.Duration // of a remote track
}

// layer is one RTP stream of a track.
type layer struct {
	video.Layer
	track *track
	index int

	ssrc     uint32
	buffer   *stream.Buffer // nil until the first packet
	packetAt time.Duration
	live     bool
	meter    meter

	outputs     []*output // that forward it, or wait for its key frame; replaced, never changed
	subscribers []subscriber
	demandedAt  time.Duration

	needsKeyFrame bool
	keyFrameTimer timer
}

// LayerSet has a bit for each layer of a source.
type LayerSet uint8

// Has reports whether the set has a layer.
func (s LayerSet) Has(index int) bool { return s&(1<<index) != 0 }

// setTrack adds, changes or, without layers, removes a track.
func (r *Room) setTrack(m *member, kind video.Kind, layers []video.Layer) *track {
	sameCodec := func(a *layer, b video.Layer) bool { return a.Codec == b.Codec }
	if t := m.tracks[kind]; t != nil && !slices.EqualFunc(t.layers, layers, sameCodec) {
		t.remove()
	}
	t := m.tracks[kind]
	if t == nil && len(layers) > 0 {
		t = &track{room: r, member: m, kind: kind, since: r.router.config.Clock.Now().UnixMilli()}
		for i := range layers {
			t.layers = append(t.layers, &layer{track: t, index: i, meter: meter{since: r.now}})
		}
		m.tracks[kind], r.tracks = t, append(r.tracks, t)
		if t.local() {
			r.router.load.Sources.Add(1)
		}
		r.replan()
	}
	for i, l := range layers {
		t.layers[i].Layer = l
	}
	return t
}

func (t *track) remove() {
	t.room.recording.end(t)
	for _, l := range t.layers {
		for _, o := range l.outputs {
			o.forget(t)
		}
	}
	t.layers, t.member.tracks[t.kind], t.room.tracks = nil, nil, without(t.room.tracks, t)
	if t.local() {
		t.room.router.load.Sources.Add(-1)
		t.announce()
	}
	t.room.replan()
}

func (t *track) local() bool { return t.member.Node == "" }

func (t *track) source() video.Source { return video.Source{Participant: t.member.ID, Kind: t.kind} }

func (t *track) voiceDelay() time.Duration {
	if t.local() {
		return localVoiceDelay
	}
	return remoteVoiceDelay
}

// measure finds the layers of a local track that arrive, and corrects bitrates that the sender has clearly understated.
func (t *track) measure() {
	var latest time.Duration
	for _, l := range t.layers {
		latest = max(latest, l.packetAt)
	}
	demand := t.demand()
	for _, l := range t.layers {
		l.live = l.buffer != nil && latest-l.packetAt < stallTime[t.kind] && demand.Has(l.index)
		if rate := l.meter.read(t.room.now); rate > l.Bitrate*3/2 {
			l.Bitrate = rate
		}
	}
}

// demand returns the layers that the sender should encode. The smallest always runs, so that a new receiver need not wait for it.
func (t *track) demand() LayerSet {
	set := LayerSet(1)
	for _, l := range t.layers {
		if t.room.now-l.demandedAt < demandHold {
			set |= 1 << l.index
		}
	}
	return set
}

// want asks for a layer, and for the smaller ones that stand in when the sender cannot afford it.
func (t *track) want(index int) {
	for _, l := range t.layers[:index+1] {
		if l.Codec == t.layers[index].Codec {
			l.demandedAt = t.room.now
		}
	}
}

func (t *track) candidate(limit selection.Limit) selection.Candidate {
	c := selection.Candidate{Source: t.source(), Limit: limit, Layers: make([]selection.Layer, len(t.layers))}
	for i, l := range t.layers {
		c.Layers[i] = selection.Layer{Layer: l.Layer, Live: l.live}
	}
	if !t.local() {
		c.Limit = max(limit, t.room.router.route(t.member.Node).limit(t.room.now))
	}
	return c
}

// receive takes a packet, which may begin a new stream. It returns the number of packets that are found missing.
func (l *layer) receive(ssrc uint32, p video.Packet) (skipped int) {
	if l.buffer == nil || ssrc != l.ssrc || !l.buffer.Continues(uint16(p.Sequence)) {
		l.ssrc, l.buffer = ssrc, stream.NewBuffer(uint16(p.Sequence))
		for _, o := range l.outputs {
			o.interrupt(l)
		}
	}
	if len(p.Payload) > 0 {
		l.packetAt = l.track.room.now
	}
	return l.forward(p)
}

// forward passes on a packet of the current stream, unless it has done so before.
func (l *layer) forward(received video.Packet) (skipped int) {
	r := l.track.room
	p, skipped := l.buffer.Push(received, r.now)
	if p == nil {
		return 0
	}
	if skipped > 0 {
		r.router.load.Lost.Add(uint64(skipped))
	}
	l.meter.bytes += len(p.Payload)
	l.needsKeyFrame = l.needsKeyFrame && !p.KeyFrame && !p.BeginsIDR() // an output that still waits asks again
	for _, s := range l.subscribers {
		l.relay(s.route, p)
	}
	for _, o := range l.outputs {
		o.offer(l, p)
	}
	return skipped
}

// upstream is the sender of a layer: an uplink, or a route from another node.
type upstream interface {
	requestPackets(l *layer, sequences []uint16)
	requestKeyFrame(l *layer)
}

func (t *track) upstream() upstream {
	if t.local() {
		return &t.member.Peer.up
	}
	return t.room.router.route(t.member.Node)
}

// tick asks the sender for what is missing.
func (l *layer) tick() {
	t := l.track
	if len(l.outputs)+len(l.subscribers) == 0 {
		l.needsKeyFrame = false
		return
	}
	if l.buffer != nil {
		if missing := l.buffer.NACKs(t.room.now); len(missing) > 0 {
			t.upstream().requestPackets(l, missing)
		}
	}
	if l.needsKeyFrame && (l.buffer != nil || !t.local()) && l.keyFrameTimer.due(t.room.now, keyFrameInterval) {
		t.upstream().requestKeyFrame(l)
		l.needsKeyFrame = !l.Codec.Opaque() // only the receiver can tell whether that has come
	}
}

// meter measures a bitrate. It follows a rise at once and a fall slowly, so that layers do not flap.
type meter struct {
	since       time.Duration
	bytes, rate int
}

func (m *meter) read(now time.Duration) int {
	if elapsed := now - m.since; elapsed >= rateInterval {
		*m = meter{since: now, rate: max(int(float64(8*m.bytes)/elapsed.Seconds()), m.rate*7/8)}
	}
	return m.rate
}
