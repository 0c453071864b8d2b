package session

import (
	"fmt"
	"sync"
	"unique"

	"github.com/conclave-voice/conclave/media/codec"
	"github.com/conclave-voice/conclave/media/offeranswer"
)

// maxShared is how many packets a frame may end: 20 ms in packets of 5 ms, the shortest
// that are agreed.
const maxShared = 4

// Shared is one encoding for all sessions with the same audio, codec, parameters and packet time. Each session keeps its own sequence
// numbers and timestamps. The mixer calls Encode, the sessions' Send, and Close, one at a time; a session may move to another mixer
// meanwhile.
//
// Stateful codecs need care when sharing starts and ends, because the remote decoder tracks the encoder. When a session switches from a
// Shared to Send, its own encoder copies the shared state (codec.StateCopier), so the switch is inaudible. For that, Send must precede the
// Shared's next frame. For the reverse, see [Session.SendShared].
type Shared struct {
	kind    Kind
	before  int // samples pending before the last frame
	packets [maxShared]struct {
		at, n int // of out
	}
	made    int
	batched bool // the last frame waits in an encodeBatch
	loss    lossMean
	out     [maxPayload]byte

	mu     sync.Mutex // a moved session may copy the state
	pack   packer
	closed bool
}

// Kind is equal for sessions that can be sent the same payloads.
type Kind unique.Handle[string]

func kind(m offeranswer.Media) Kind {
	f := m.Format
	return Kind(unique.Make(fmt.Sprintf("%s/%d/%d/%v;%s;%s", f.Name, f.ClockRate, f.SampleRate, m.PacketTime, f.Fmtp, f.Peer)))
}

// Sharing returns the kind and the number of pending samples that a Shared must have to serve this session (packets over 20 ms end at
// different frames in different sessions), and whether the codec is stateful. The kind is zero before Apply.
func (s *Session) Sharing() (kind Kind, waiting int, stateful bool) {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.encode.kind, s.encode.pack.pending, s.encode.memory
}

// NewShared returns an encoding for this session and compatible ones, which continues from the session's encoder. It returns nil if that
// is in mid-packet.
func (s *Session) NewShared() (*Shared, error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.closed || s.decode.rate == 0 {
		return nil, errClosed
	}
	if s.encode.pack.pending != 0 {
		return nil, nil
	}
	c, _ := s.registry.Find(s.agreed.Format) // changeFormat has found it
	encoder, err := c.NewEncoder(s.agreed.Format)
	if err != nil {
		return nil, fmt.Errorf("start a shared %s encoder: %w", c.Name, err)
	}
	sh := &Shared{kind: s.encode.kind, pack: packer{encoder: encoder}}
	sh.pack.resize(s.encode.pack.perPacket, s.decode.rate/50)
	if from := s.encode.shared; from != nil {
		from.copyState(encoder)
	} else {
		copyState(encoder, s.encode.pack.encoder)
	}
	return sh, nil
}

// Fits reports whether the next frame's packets suit a session with this Sharing.
func (sh *Shared) Fits(kind Kind, waiting int) bool {
	return sh.pack.pending == waiting && sh.kind == kind
}

// Served reports whether the last frame's packets suit a session with this Sharing.
func (sh *Shared) Served(kind Kind, waiting int) bool {
	return sh.before == waiting && sh.kind == kind
}

// Encode takes the next frame of 20 ms.
func (sh *Shared) Encode(pcm []int16) error { return sh.encode(pcm, nil) }

func (sh *Shared) encode(pcm []int16, batch *encodeBatch) error {
	sh.mu.Lock()
	defer sh.mu.Unlock()
	sh.before, sh.made = sh.pack.pending, 0
	if loss, due := sh.loss.frame(); due {
		sh.pack.protect(loss)
	}
	sh.batched = batch.add(encodeLane{shared: sh}, &sh.pack, pcm)
	if sh.batched {
		return nil
	}
	sh.pack.add(pcm)
	used := 0
	var failed error
	for sh.pack.ready() && sh.made < maxShared {
		n, err := sh.pack.encode(sh.out[used:])
		if err != nil {
			n, failed = 0, err
		}
		p := &sh.packets[sh.made]
		p.at, p.n = used, n
		used += n
		sh.made++
	}
	return failed
}

// lossFrames is the interval of a shared encoder's loss updates: one second.
const lossFrames = 50

// lossMean is the mean loss of a Shared's sessions. Loss protection costs all of them, so it is sized for the typical one.
type lossMean struct {
	sum    float64
	count  int
	frames int
}

func (l *lossMean) add(loss float64) {
	l.sum += loss
	l.count++
}

// frame counts a frame. When an update is due, it returns the mean and resets it.
func (l *lossMean) frame() (mean float64, due bool) {
	l.frames++
	if l.frames < lossFrames || l.count == 0 {
		return 0, false
	}
	mean = l.sum / float64(l.count)
	*l = lossMean{}
	return mean, true
}

// Close frees the encoder. Its sessions remain usable.
func (sh *Shared) Close() {
	sh.mu.Lock()
	defer sh.mu.Unlock()
	if !sh.closed {
		sh.closed = true
		release(sh.pack.encoder)
	}
}

// handBack copies the shared state to a session's own packer.
func (sh *Shared) handBack(to *packer) {
	sh.mu.Lock()
	defer sh.mu.Unlock()
	if !sh.closed {
		copyState(to.encoder, sh.pack.encoder)
	}
	if to.pending > 0 {
		pending := to.buffer()[:to.pending]
		clear(pending[copy(pending, sh.pack.samples[:sh.pack.pending]):])
	}
}

func (sh *Shared) copyState(to codec.Encoder) {
	sh.mu.Lock()
	defer sh.mu.Unlock()
	if !sh.closed {
		copyState(to, sh.pack.encoder)
	}
}

func copyState(to, from codec.Encoder) {
	if c, ok := to.(codec.StateCopier); ok {
		c.CopyState(from)
	}
}

// SendShared sends the shared packets of the last frame. It does nothing and returns false unless sh Served the session's Sharing. With a
// stateful codec, a switch from the session's own encoder is audible, unless both have had the same audio for a while.
func (s *Session) SendShared(sh *Shared) bool { return s.sendShared(sh, &Traffic{}) }

func (s *Session) sendShared(sh *Shared, by *Traffic) bool {
	s.warm(by.Trail())
	s.mu.Lock()
	defer s.mu.Unlock()
	e := &s.encode
	if s.closed || !sh.Served(e.kind, e.pack.pending) {
		return false
	}
	s.catchUp(by)
	if !s.sending() {
		e.pause(uint32(s.agreed.Format.ClockRate / 50))
		return true
	}
	if s.sendDigit(by) {
		return true
	}
	e.pack.pending, e.shared = sh.pack.pending, sh
	for _, p := range sh.packets[:sh.made] {
		copy(by.room(), sh.out[p.at:p.at+p.n])
		s.transmit(p.n, by)
	}
	sh.loss.add(s.stats.PeerLoss)
	return true
}
