package mixer

// Tap receives a mixer's audio, for example to record it. Its methods run in the tick: they must not block, call the mixer or
// its ports, or change or retain their slices. It gets no DTMF tones, and each voice one frame late.
type Tap interface {
	// Voice receives one port's audio of this tick, at the volume and the sample rate (Hz) of the mix. It is not called for
	// ports that are not mixed, such as silent ones in a large conference, or those that are not heard in Main. See also Mixer.Outlet.
	Voice(p *Port, rate int, pcm []int16)
	// Frame receives the main mix, including announcements. It is called once per tick, after Voice.
	Frame(rate int, mix []int16)
	// Lost is called after a panic in Voice or Frame, which are then no longer called.
	Lost()
}

// SetTap replaces the tap from the next tick on; nil removes it. Once it returns, the previous tap is no longer called.
func (m *Mixer) SetTap(t Tap) {
	m.mu.Lock()
	defer m.mu.Unlock()
	m.tap = t
}

// tapVoices returns the main mix, with each voice replaced by the filtered one.
func (m *Mixer) tapVoices() (toneless []int32) {
	toneless = m.scratch.Wide(m.rate.now / 50)
	extend(toneless, m.full.wide())
	for _, p := range m.heard {
		voice := tonelessVoiceOf(m, p).frame
		for i, v := range p.input.own {
			toneless[i] += int32(voice[i]) - v
		}
		m.tap.Voice(p, m.rate.now, voice)
	}
	return toneless
}

func (m *Mixer) tapMixes(toneless []int32) {
	for s := range m.active {
		if s.outlet != nil {
			s.tapped.resume(m.tick)
			m.tap.Voice(s.outlet, m.rate.now, s.tapped.nextMix(s.full.wide(), hasTone(m, s.bus, nil)))
		}
	}
	m.tap.Frame(m.rate.now, saturated(m.narrow, toneless))
}
