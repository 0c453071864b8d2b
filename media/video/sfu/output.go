package sfu

import (
	"slices"

	"github.com/conclave-voice/conclave/media/video"
	"github.com/conclave-voice/conclave/media/video/stream"
)

// output is one unbroken stream to a receiver. It forwards its current layer until its target has a key frame. An opaque
// target is asked for one too, but forwarded at once.
type output struct {
	current, target *layer // either may be nil
	splicer         stream.Splicer
	write           func(video.Packet)

	hasParameterSets bool // as in PeerConfig
}

// aim changes the target. nil stops the output at once.
func (o *output) aim(target *layer) {
	if target == nil {
		o.link(nil, nil)
	} else {
		o.link(o.current, target)
	}
}

// forget lets go of a track that is removed.
func (o *output) forget(t *track) {
	if o.target != nil && o.target.track == t {
		o.link(o.current, o.current)
	}
	if o.current != nil && o.current.track == t {
		if o.target == o.current {
			o.link(nil, nil)
		} else {
			o.link(nil, o.target)
		}
	}
}

// interrupt waits for a key frame if a layer that is being forwarded has begun a new stream.
func (o *output) interrupt(l *layer) {
	if o.current == l {
		o.link(nil, o.target)
	}
}

// link sets both layers, and keeps their lists of outputs right.
func (o *output) link(current, target *layer) {
	for _, l := range [...]*layer{o.current, o.target} {
		if l != nil && l != current && l != target {
			l.outputs = without(l.outputs, o)
		}
	}
	if target != nil && target != o.current && target != o.target {
		target.outputs = append(slices.Clip(target.outputs), o)
	}
	o.current, o.target = current, target
	if target != current {
		target.needsKeyFrame = true
	}
}

func (o *output) offer(l *layer, p *video.Packet) {
	switch {
	case l == o.current:
		o.send(p)
	case p.KeyFrame, p.Codec.Opaque(), o.hasParameterSets && p.BeginsIDR():
		o.link(l, l)
		o.splicer.Switch(p, l.track.room.now)
		for sequence := p.Sequence; sequence <= l.buffer.Highest(); sequence++ { // p may be a retransmission
			o.send(l.buffer.Get(sequence))
		}
	}
}

func (o *output) send(p *video.Packet) {
	if rewritten, ok := o.rewrite(p); ok {
		o.write(rewritten)
	}
}

// recall returns a packet as it was sent, if the current layer still has it.
func (o *output) recall(sequence uint16) (video.Packet, bool) {
	if o.current == nil {
		return video.Packet{}, false
	}
	return o.rewrite(o.current.buffer.Get(o.splicer.Original(sequence)))
}

func (o *output) rewrite(p *video.Packet) (video.Packet, bool) {
	if p == nil {
		return video.Packet{}, false
	}
	return o.splicer.Rewrite(*p, o.current.track.room.now)
}
