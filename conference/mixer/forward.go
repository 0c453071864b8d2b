package mixer

import (
	"slices"
	"time"

	"github.com/conclave-voice/conclave/internal/contain"
	"github.com/conclave-voice/conclave/media/playout"
	"github.com/conclave-voice/conclave/media/session"
	"github.com/conclave-voice/conclave/media/warm"
)

// The switch to forwarding skips the audio in the jitter buffers, so it waits for a pause if one comes soon. All times are in ticks.
const (
	forwardAfter = 25 // since mixing was last needed
	awaitPause   = 25
	retryEvery   = 5
	// An interruption within shortLived doubles forwardAfter, up to maxBackoff times: an irregular stream is better mixed.
	shortLived, maxBackoff = 100, 6
)

// forwarding is the state of a mixer that may forward.
type forwarding struct {
	active   *session.Forwarder // nil while it mixes
	ticks    int                // for which it has forwarded, or could have
	listened int                // ticks at the last detectSpeakers
	backoff  int
	// monitored is set while the mixer decodes the forwarded audio besides, for those who listen in.
	monitored bool
	unmixed   int // ticks since it last did, or mixed
}

// AllowForwarding sets whether the mixer may forward packets while two ports hear just each other. It has no effect
// while gain control is on.
func (m *Mixer) AllowForwarding(on bool) {
	m.mu.Lock()
	defer m.mu.Unlock()
	if !on {
		m.stopForwarding(false)
		m.forwarding = nil
	} else if m.forwarding == nil && !m.config.AutoGain {
		m.forwarding = new(forwarding)
	}
}

// SetHeardElsewhere sets whether other nodes need the voices of the ports, also while their packets are forwarded.
func (m *Mixer) SetHeardElsewhere(on bool) {
	m.mu.Lock()
	defer m.mu.Unlock()
	m.heardElsewhere = on
}

// forwards reports whether the ports get each other's packets, and not the mix. The lock is held.
func (m *Mixer) forwards() bool { return m.forwarding != nil && m.forwarding.active != nil }

// forward starts, continues or stops forwarding. It reports whether that has taken the place of this tick's mix. The lock is held.
func (m *Mixer) forward(now time.Duration, by *session.Traffic) bool {
	f := m.forwarding
	if f == nil || len(m.ports) != 2 {
		m.stopForwarding(false)
		return false
	}
	warm.Use(by.Trail(), f)
	warm.UseSlice(by.Trail(), m.ports)
	a, b := m.ports[0], m.ports[1]
	warm.UseBefore(by.Trail(), a, &a.in)
	warm.UseBefore(by.Trail(), b, &b.in)
	a.mu.Lock() // both, so that no mode changes between the check and the start
	defer a.mu.Unlock()
	b.mu.Lock()
	defer b.mu.Unlock()
	monitored := m.tap != nil || len(m.watchers) > 0 || m.heardElsewhere || a.tapped() || b.tapped()
	possible := !m.room.playing() && a.transparent(monitored) && b.transparent(monitored)
	f.ticks++
	if f.active != nil {
		goesOn, digits := f.active.Tick(now, by)
		wasMonitored := f.monitored
		if !goesOn || !possible {
			f.backoff = min(f.backoff+1, maxBackoff)
			if !possible || f.ticks >= shortLived {
				f.backoff = 0
			}
			m.stopForwarding(!wasMonitored)
			if wasMonitored { // a tap must not miss a tick
				return false
			}
		}
		for _, p := range m.ports {
			if p.media != nil && f.active == nil {
				by.Receive(p.media, now) // after a stall, only this tick drops the backlog
			}
			if p.media != nil && digits {
				p.takeDigits()
			}
		}
		return f.active == nil || !m.monitor(monitored)
	}
	if !possible {
		f.ticks = 0
	}
	waited := f.ticks - forwardAfter<<f.backoff
	if waited < 0 || waited < awaitPause && !m.lull || waited%retryEvery != 0 {
		return false
	}
	f.active = startForwarding(a, b, now, by)
	if f.active == nil {
		return false
	}
	f.ticks, f.listened = 0, 0
	for _, p := range m.ports { // mixing may resume in the middle of a word
		p.input.gain, p.turn.hushed, p.output.since = unity, 0, 0
	}
	return !m.monitor(monitored)
}

// monitor sets whether this tick of the forwarder is mixed besides, and returns that. The lock is held.
func (m *Mixer) monitor(on bool) bool {
	f := m.forwarding
	if on != f.monitored {
		f.active.Monitor(on)
		f.monitored = on
	}
	if on {
		m.resumeVoices()
	} else {
		f.unmixed++
	}
	return on
}

// resumeVoices tells other nodes of the ticks in which they got no voices. The lock is held.
func (m *Mixer) resumeVoices() {
	f := m.forwarding
	if f.unmixed == 0 {
		return
	}
	for _, p := range m.ports {
		if p.speaker != nil {
			p.speaker.Miss(f.unmixed)
			p.speaker.Pause()
		}
	}
	f.unmixed = 0
}

// tapped reports whether an application or a recognizer gets the port's audio. The lock is held.
func (p *Port) tapped() bool { return p.wire != nil || p.speech != nil }

// transparent reports whether the port speaks and hears, and nothing changes its samples. The lock is held.
func (p *Port) transparent(monitored bool) bool {
	if p.remote != nil {
		_, hasVoice := p.remote.Heard()
		return p.party.relayed && !hasVoice && p.mode == Mode{Speaks: true}
	}
	return p.media != nil && p.mode == Mode{Speaks: true, Hears: true} && p.hear == unity && p.speak == unity &&
		!p.player.playing() && len(p.overlays) == 0 && (p.wire == nil || !p.wire.speaks) && p.capture.left == 0 &&
		(!monitored || p.party.monitorable)
}

// stopForwarding returns to mixing; see session.Forwarder.Stop for fill. The lock is held.
func (m *Mixer) stopForwarding(fill bool) {
	f := m.forwarding
	if f == nil || f.active == nil {
		return
	}
	// A codec that panics here does so again in the tick, which then removes its port.
	_ = contain.Do("stop forwarding", m.config.Logger, func() error { f.active.Stop(fill); return nil })
	m.resumeVoices()
	f.active, f.ticks, f.monitored = nil, 0, false
}

// detectSpeakers finds the active speakers of a forwarded call. So its audio is decoded only while somebody asks. The lock is held.
func (m *Mixer) detectSpeakers() {
	f := m.forwarding
	if !m.forwards() || f.monitored {
		return
	}
	elapsed := min(f.ticks-f.listened, holdTicks)
	f.listened = f.ticks
	_ = contain.Do("detect speakers", m.config.Logger, func() error { // see stopForwarding
		for _, p := range m.ports {
			var pcm []int16
			pcm, p.rate = f.active.Listen(p.media)
			for range elapsed - len(pcm)/(p.rate/50) {
				p.detect(nil, playout.Silence)
			}
			for frame := range slices.Chunk(pcm, p.rate/50) {
				p.detect(frame, playout.Voice)
			}
			m.settleTalk(p, p.input.activity.Voice)
		}
		return nil
	})
}

func (p *Port) detect(frame []int16, status playout.Status) {
	p.input.listen(frame, p.rate, status, false)
	p.turn.sound, p.turn.level = p.input.activity.Sound, p.input.activity.Level
	p.turn.note()
}
