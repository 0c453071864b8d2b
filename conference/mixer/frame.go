package mixer

import "github.com/conclave-voice/conclave/media/session"

const (
	// maxShared limits the shared encodings of a frame: one for each codec, packet time and phase in use. Further listeners encode for
	// themselves.
	maxShared = 16
	// idle is how many ticks an unused encoding is kept: 10 s.
	idle = 500
)

// frame is 20 ms of audio that several listeners share: at the mix's rate, at their own rates on demand, and in its encodings.
type frame struct {
	tick   uint64
	rate   int
	pcm    []int16
	calm   bool // it is a mix, and neither it nor any speaker's N-1 exceeds the ceiling
	others []version
	shared []encoding
}

// version is the frame at a listener's rate.
type version struct {
	rate int
	made uint64 // the tick of pcm
	pcm  []int16
	down converter
}

// encoding is shared by the listeners with the same codec.
type encoding struct {
	*session.Shared
	made uint64 // the last tick that it encoded
}

// begin starts the frame of another tick, whose samples go to pcm, and returns them.
func (f *frame) begin(rate int, pcm []int16) []int16 {
	f.tick++
	f.rate = rate
	f.pcm = pcm
	for i := len(f.shared) - 1; i >= 0; i-- {
		if e := f.shared[i]; f.tick-e.made > idle {
			e.Close()
			last := len(f.shared) - 1
			f.shared[i], f.shared[last] = f.shared[last], encoding{}
			f.shared = f.shared[:last]
		}
	}
	return f.pcm
}

// release closes all encodings.
func (f *frame) release() {
	for _, e := range f.shared {
		e.Close()
	}
	f.shared = nil
}

// wide returns the frame at the mix's rate.
func (f *frame) wide() []int16 { return f.pcm }

// at returns the frame at a listener's rate.
func (f *frame) at(rate int) []int16 {
	if rate == f.rate {
		return f.pcm
	}
	v := f.version(rate)
	if v.made != f.tick {
		v.made = f.tick
		v.down.run(v.pcm, f.pcm, f.rate, rate, f.tick)
	}
	return v.pcm
}

func (f *frame) version(rate int) *version {
	for i := range f.others {
		if f.others[i].rate == rate {
			return &f.others[i]
		}
	}
	f.others = append(f.others, version{rate: rate, pcm: make([]int16, rate/50)})
	return &f.others[len(f.others)-1]
}

// send sends the frame to a port, encoded once for all who can share that.
func (f *frame) send(p *Port, by *session.Traffic) {
	e := f.encoding(p, by)
	if e == nil || !by.SendShared(p.media, e.Shared) {
		by.Send(p.media, f.at(p.rate))
	}
}

// encoding finds or creates this tick's shared encoding for a port. It returns nil if none is available.
func (f *frame) encoding(p *Port, by *session.Traffic) *encoding {
	kind, waiting, _ := p.media.Sharing()
	for i := range f.shared {
		e := &f.shared[i]
		if e.made == f.tick && e.Served(kind, waiting) {
			return e
		}
		// An encoding that has missed a tick is reused unless it has a partial packet.
		if e.made != f.tick && e.Fits(kind, waiting) && (e.made+1 == f.tick || waiting == 0) {
			return f.encode(e, p.rate, by)
		}
	}
	if len(f.shared) == maxShared {
		return nil
	}
	sh, err := p.media.NewShared()
	if sh == nil || err != nil {
		return nil
	}
	f.shared = append(f.shared, encoding{Shared: sh, made: f.tick})
	return f.encode(&f.shared[len(f.shared)-1], p.rate, by)
}

func (f *frame) encode(e *encoding, rate int, by *session.Traffic) *encoding {
	e.made = f.tick
	if by.Encode(e.Shared, f.at(rate)) != nil {
		return nil // counted by the session when it encodes for itself
	}
	return e
}
