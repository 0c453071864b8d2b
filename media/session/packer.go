package session

import "github.com/conclave-voice/conclave/media/codec"

// packer repacks 20 ms frames into the negotiated packet time.
type packer struct {
	encoder   codec.Encoder
	perPacket int     // samples
	room      int     // for the pending samples and one frame; at most codec.MaxPacketTime plus FrameTime
	samples   []int16 // see buffer
	pending   int     // samples not yet encoded
}

// resize changes the packet time, and keeps the pending samples.
func (p *packer) resize(perPacket, frame int) {
	p.perPacket = perPacket
	room := perPacket
	if perPacket%frame != 0 {
		room += frame // the last frame of a packet begins the next one, too
	}
	p.room = max(p.room, room, frame)
	if perPacket != frame {
		p.buffer() // so that no tick allocates
	}
}

// buffer returns the samples. They are allocated on demand, because a packet of one frame, which is usual, needs none.
func (p *packer) buffer() []int16 {
	if len(p.samples) < p.room {
		p.samples = append(p.samples, make([]int16, p.room-len(p.samples))...)
	}
	return p.samples
}

func (p *packer) add(pcm []int16) { p.pending += copy(p.buffer()[p.pending:], pcm) }

// drop discards the pending samples.
func (p *packer) drop() { p.pending = 0 }

// ready reports whether a whole packet is pending.
func (p *packer) ready() bool { return p.perPacket > 0 && p.pending >= p.perPacket }

// protect sets the encoder's expected packet loss, 0 to 1.
func (p *packer) protect(loss float64) {
	if a, ok := p.encoder.(codec.LossAdapter); ok {
		a.SetLoss(loss)
	}
}

// encode makes the next packet.
func (p *packer) encode(dst []byte) (int, error) {
	n, err := p.encoder.Encode(dst, p.samples[:p.perPacket])
	p.pending = copy(p.samples, p.samples[p.perPacket:p.pending])
	return n, err
}
