package mixer

// Tap receives a mixer's audio, for example to record it. Its methods run in the tick: they must not block, call the mixer or
// its ports, or retain their slices.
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
