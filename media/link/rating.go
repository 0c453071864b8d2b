package link

import (
	"time"

	"github.com/conclave-voice/conclave/media/playout"
	"github.com/conclave-voice/conclave/media/quality"
)

// A voice is rated after so many packets, and when it falls silent after at least a few.
const ratedPackets, fewPackets = 250, 25

// Rating is how well a participant's voice has come here, for as long as it has been expected.
func (h *Hub) Rating(participant string) quality.Figures {
	h.mu.RLock()
	voices := h.voices[IDOf(participant)]
	h.mu.RUnlock()
	if len(voices) == 0 {
		return quality.Figures{}
	}
	v := voices[len(voices)-1]
	v.mu.Lock()
	defer v.mu.Unlock()
	return v.meter.Figures()
}

// rate rates what has come since the last time, if that is at least so many packets. The lock is held.
func (v *Voice) rate(packets uint32) {
	losses := v.buffer.Losses()
	part := losses.Counts().Since(v.rated)
	if part.Total() < packets {
		return
	}
	v.rated = losses.Counts()
	codec := quality.CodecNamed("PCMU", 8000)
	codec.Wideband = v.coding == plain // which impairs nothing either, and is concealed by the same means
	if v.coding == wide {
		codec = quality.CodecNamed("G722", wideband)
	}
	st := v.buffer.Stats()
	v.meter.Add(quality.Sample{Path: quality.Path{Codec: codec, Loss: part.Share(), BurstRatio: part.BurstRatio(), Delay: st.Delay},
		Jitter: st.Jitter, Length: time.Duration(part.Total()) * playout.Frame})
}
