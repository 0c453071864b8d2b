package call

// Music is the App of a call that waits, as in a park slot or a queue. It repeats the payer's music on hold.
type Music struct {
	NopPart
	Call *Call
}

func (m Music) Start() {
	m.Call.Audio.Fetch(m.Call.Payer.Customer)
	m.play()
}

func (m Music) play() { m.Call.Audio.Play(NoTag, m.Call.Audio.Library().MusicRecording()) }

func (m Music) Handle(e Event) bool {
	switch e.(type) {
	case Played:
		if m.Call.Active() {
			m.play()
		}
	case Releasing: // the farewell would wait for the end of the music
		m.Call.Audio.Stop()
	}
	return false
}
