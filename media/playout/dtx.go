package playout

import "github.com/conclave-voice/conclave/media/codec"

// dtx recognizes the pauses of a sender with discontinuous transmission. In a pause, Opus sends one packet of background noise
// every 400 ms. Concealing the gap after it would cost several times as much as decoding it, and nothing is lost there.
type dtx struct {
	expected bool
	paused   bool // nothing audible has been played since the last silent frame
}

// ExpectDTX tells the buffer that the sender may stop sending in silence without notice.
func (b *Buffer) ExpectDTX() { b.dtx.expected = true }

func (d *dtx) silence() { d.paused = d.expected }

func (d *dtx) played(pcm []int16) { d.paused = d.paused && codec.IsSilent(pcm) }
