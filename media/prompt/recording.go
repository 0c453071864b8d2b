package prompt

// Recording is a piece of sound at all rates, for a player whose rate may change
// while it plays. The zero Recording plays as nothing.
type Recording struct {
	r recording
	// FileRate is the sample rate of the source file, or 0 if unknown.
	FileRate int
}

// PCM is the whole sound at Narrowband, Wideband or Fullband, shared and not to be written
// to; nil at any other rate. The first call may take up to some milliseconds for each
// second of sound.
func (r Recording) PCM(rate int) []int16 { return r.r.at(rate) }

// Recording finds a prompt as [Library.Clip] does.
func (l *Library) Recording(lang string, id ID) Recording {
	r, _ := l.find(fallbacks(lang), id)
	return Recording{r: r}
}

// MusicRecording returns the hold music, for a loop.
func (l *Library) MusicRecording() Recording { return Recording{r: l.musicHere()} }

// NewRecording returns a Recording of pcm at Narrowband or Wideband. It is empty if pcm is, or for another rate.
func NewRecording(pcm []int16, rate int) Recording {
	switch rate {
	case Narrowband:
		return Recording{r: newRecording(pcm, upsample(pcm, once), once)}
	case Wideband:
		return Recording{r: newRecording(downsample(pcm, once), pcm, once)}
	}
	return Recording{}
}
