package mixer

import (
	"math"
	"slices"
)

// overlay is a sound on top of all else that a port hears.
type overlay struct {
	tag    int
	sound  Sound
	loop   bool
	factor float32
	frame  int // of 20 ms, whatever the rate
}

// Overlay plays a sound to this caller at a gain in dB, in whichever mixer the port is. Unlike Play it starts at once, does not duck the
// mix, and is not affected by Stop. Unless it loops, an EventPlayed carries the tag at its end.
func (p *Port) Overlay(tag int, sound Sound, loop bool, gain float64) {
	if p.media != nil {
		prepare(p.media.Rate(), []Sound{sound})
	}
	p.mu.Lock()
	defer p.mu.Unlock()
	p.overlays = append(p.overlays, overlay{tag: tag, sound: sound, loop: loop, factor: float32(math.Pow(10, gain/20))})
}

// StopOverlay ends the overlay with a tag. No EventPlayed follows.
func (p *Port) StopOverlay(tag int) {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.overlays = slices.DeleteFunc(p.overlays, func(o overlay) bool { return o.tag == tag })
}

// MuteMusic keeps the mixer's music from this caller, who is played something else in its place.
func (p *Port) MuteMusic(on bool) {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.noMusic = on
}

// addOverlays adds the next frame of each overlay to out. The lock is held.
func (p *Port) addOverlays(out []int32) {
	for i := len(p.overlays) - 1; i >= 0; i-- {
		o := &p.overlays[i]
		pcm := o.sound.PCM(p.rate)
		from := min(o.frame*len(out), len(pcm))
		for j, v := range pcm[from:min(from+len(out), len(pcm))] {
			out[j] += int32(saturate(int32(float32(v) * o.factor)))
		}
		o.frame++
		if o.frame*len(out) < len(pcm) {
			continue
		}
		o.frame = 0
		if !o.loop {
			p.emit(Event{Kind: EventPlayed, Tag: o.tag})
			p.overlays = slices.Delete(p.overlays, i, i+1)
		}
	}
}
