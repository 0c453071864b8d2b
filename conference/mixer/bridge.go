package mixer

import (
	"sync/atomic"
	"time"

	"github.com/conclave-voice/conclave/media/dtmf"
	"github.com/conclave-voice/conclave/media/playout"
	"github.com/conclave-voice/conclave/media/session"
)

// bridgeParty is the state of a port in a two-party call.
type bridgeParty struct {
	route *session.Route     // nil outside such a call
	end   *session.BridgeEnd // nil until the first one

	// For a remote port.
	packets atomic.Pointer[session.Remote] // nil until its node relays some

	// relayed is set while a local port's packets are relayed, or a remote one's are played in place of its voice. The tick owns it.
	relayed bool
	// exported is set if those of a local port go to another node, which then needs no voice of it. Likewise.
	exported bool
	// monitorable is that of session.TickInfo, for a local port. Likewise.
	monitorable bool
}

// SetRoute makes the caller one of two parties. A nil route ends that.
func (p *Port) SetRoute(r *session.Route) {
	p.mu.Lock()
	defer p.mu.Unlock()
	changed := (r == nil) != (p.party.route == nil)
	p.party.route = r
	if changed {
		p.setToneSearch()
	}
	if r != nil && p.party.end == nil {
		p.party.end = session.NewBridgeEnd(p.media)
	}
	p.applyRoute()
}

// applyRoute restricts the route by the port's mode and volume. The lock is held.
func (p *Port) applyRoute() {
	var route session.Route
	if p.party.route != nil {
		route = *p.party.route
	}
	if p.speak != unity {
		route.Format = ""
	}
	switch {
	case p.party.end == nil:
	case p.mode.Speaks && !p.mode.Whisper && p.mode.Into == Main:
		p.party.end.SetRoute(route)
	default:
		p.party.end.Mute()
	}
}

// Passed reports whether a digit of the caller has reached the other party in the media. Call it once for each digit.
func (p *Port) Passed(d dtmf.Digit) bool {
	p.mu.Lock()
	defer p.mu.Unlock()
	return p.party.end != nil && p.party.end.Passed(d)
}

// push takes a packet of a remote port, and reports whether the port was idle. One goroutine calls it.
func (p *bridgeParty) push(packet []byte, now time.Duration) bool {
	if p.packets.Load() == nil {
		p.packets.Store(session.NewRemote())
	}
	return p.packets.Load().Push(packet, now)
}

// listener returns the other party if that is a local one, or else nil. Only the tick may call it, because it locks a second port.
func (p *Port) listener(ports []*Port) (media *session.Session, end *session.BridgeEnd) {
	for _, other := range ports {
		if other != p {
			other.mu.Lock()
			if other.party.route != nil {
				media, end = other.media, other.party.end
			}
			other.mu.Unlock()
		}
	}
	return media, end
}

// passKeys gives the other party the keys of a local one.
func (p *Port) passKeys(ports []*Port) {
	if p.party.end == nil {
		return
	}
	if keys := p.party.end.Keys(); keys != nil {
		if _, to := p.listener(ports); to != nil {
			to.Play(keys)
		}
	}
}

// voiceLag is how much later than its packets the voice of a port may have come, while its node sends both.
const voiceLag = 3 * session.FrameTime / 2

// takeRelayed follows takeRemote. It plays the port's packets unless its node has gone over to a voice, and fades between the two.
func (p *Port) takeRelayed(ports []*Port, now time.Duration, by *session.Traffic, scratch *session.Scratch) {
	packets := p.party.packets.Load()
	if packets == nil {
		return
	}
	media, end := p.listener(ports)
	heard, active := packets.Receive(media, now, by)
	if keys := packets.Keys(); keys != nil && end != nil {
		end.Play(keys)
	}
	pcm := scratch.Narrow(maxFrame)
	n, status := packets.Read(pcm)
	voiceHeard, _ := p.remote.Heard()
	was, newer := p.party.relayed, heard-voiceHeard > voiceLag
	if p.input.activity.Sound {
		p.party.relayed = newer && status == playout.Voice
	} else {
		p.party.relayed = active && n > 0 && (newer || status != playout.Silence)
	}
	p.input.ended = p.input.ended && !active
	other := pcm
	if p.party.relayed {
		p.in, other = pcm, p.in
	}
	if was != p.party.relayed && p.rate == 50*n {
		for i, v := range other[:n] {
			p.in[i] = int16(int(v) + (int(p.in[i])-int(v))*i/n)
		}
	}
	if p.party.relayed {
		p.rate, p.input.may, p.input.concealed = 50*n, p.mode.Speaks, status == playout.Concealed
		p.input.listen(pcm[:n], p.rate, status, false)
	}
}

// takeForwarded takes the place of takeRemote and takeRelayed while a monitored Forwarder receives the port's packets.
func (p *Port) takeForwarded(scratch *session.Scratch) {
	p.in = scratch.Narrow(maxFrame)
	n, status := p.party.packets.Load().Read(p.in)
	p.rate, p.input.may, p.input.concealed = 50*n, p.mode.Speaks && n > 0, status == playout.Concealed
	p.input.listen(p.in[:n], p.rate, status, false)
}

// startForwarding returns nil if two transparent ports cannot be forwarded now. Their locks are held.
func startForwarding(a, b *Port, now time.Duration, by *session.Traffic) *session.Forwarder {
	if a.remote != nil {
		a, b = b, a
	}
	switch {
	case a.remote != nil:
		return nil
	case a.party.relayed && b.remote != nil:
		return a.party.end.ForwardRemote(b.party.packets.Load(), now, by)
	case b.remote != nil:
		return nil
	case a.party.relayed && b.party.relayed:
		return a.party.end.Forward(b.party.end, now, by)
	}
	return session.StartForwarding(a.media, b.media, now, by)
}
