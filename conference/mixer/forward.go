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
}

// AllowForwarding sets whether the mixer may forward packets while two ports hear just each other. It must be off while other nodes
// need their voices. It has no effect while gain control is on.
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
	possible := m.tap == nil && len(m.watchers) == 0 && !m.room.playing() && a.transparent() && b.transparent()
	f.ticks++
	if f.active != nil {
		goesOn, digits := f.active.Tick(now, by)
		if !goesOn || !possible {
			f.backoff = min(f.backoff+1, maxBackoff)
			if !possible || f.ticks >= shortLived {
				f.backoff = 0
			}
			m.stopForwarding(true)
		}
		for _, p := range m.ports {
			if p.media != nil && f.active == nil {
				by.Receive(p.media, now) // after a stall, only this tick drops the backlog
			}
			if p.media != nil && digits {
				p.takeDigits()
			}
		}
		return true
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
	return true
}

// transparent reports whether the port speaks and hears, and nothing needs or changes its samples. The lock is held.
func (p *Port) transparent() bool {
	if p.remote != nil {
		_, hasVoice := p.remote.Heard()
		return p.party.relayed && !hasVoice && p.mode == Mode{Speaks: true}
	}
	return p.media != nil && p.mode == Mode{Speaks: true, Hears: true} && p.hear == unity && p.speak == unity &&
		!p.player.playing() && len(p.overlays) == 0 && p.wire == nil && p.speech == nil && p.capture.left == 0 &&
		(p.party.relayed || !p.tones.beside && !p.tones.watching())
}

// stopForwarding returns to mixing; see session.Forwarder.Stop for fill. The lock is held.
func (m *Mixer) stopForwarding(fill bool) {
	f := m.forwarding
	if f == nil || f.active == nil {
		return
	}
	// A codec that panics here does so again in the tick, which then removes its port.
	_ = contain.Do("stop forwarding", m.config.Logger, func() error { f.active.Stop(fill); return nil })
	for _, p := range m.ports {
		if p.speaker != nil {
			p.speaker.Miss(f.ticks)
			p.speaker.Pause()
		}
	}
	f.active, f.ticks = nil, 0
}

// detectSpeakers finds the active speakers of a forwarded call. So its audio is decoded only while somebody asks. The lock is held.
func (m *Mixer) detectSpeakers() {
	f := m.forwarding
	if f == nil || f.active == nil {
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
