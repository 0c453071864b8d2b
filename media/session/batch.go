package session

import (
	"github.com/conclave-voice/conclave/internal/contain"
	"github.com/conclave-voice/conclave/media/codec"
	"github.com/conclave-voice/conclave/media/codec/g722"
)

// G.722 is cheapest for 16 streams at once, and most rooms have fewer. So a Traffic collects frames across all mixers of its
// worker. A batch runs when it is full, and at the end of the tick.
//
// A batch holds copies, and no lock while it waits. Meanwhile a session may be closed, renegotiated or moved to another worker, so
// each result is checked before it is used. Running a batch locks its sessions one at a time: the caller must hold none of their locks.

// maxListeners is how many sessions may wait for shared encodings before the batch runs, even with empty lanes.
const maxListeners = 4 * g722.Lanes

// encodeBatch defers the encoding and sending of frames within a tick. A nil batch accepts none.
type encodeBatch struct {
	work      *g722.EncoderBatch // allocated separately, which aligns its vectors
	lanes     []encodeLane
	listeners []listener
}

// encodeLane is a frame of either a session or a shared encoding.
type encodeLane struct {
	encoder  *g722.Encoder
	shared   *Shared
	session  *Session
	sequence uint16 // of the session's next packet
}

// listener is a session that waits for a shared encoding.
type listener struct {
	session *Session
	shared  *Shared
}

func newEncodeBatch() *encodeBatch {
	return &encodeBatch{work: new(g722.EncoderBatch), lanes: make([]encodeLane, 0, g722.Lanes), listeners: make([]listener, 0, maxListeners)}
}

// batchable returns the encoder if it is G.722 and each frame is one packet, and else nil.
func (p *packer) batchable() *g722.Encoder {
	if p.perPacket != g722.FrameSamples || p.pending != 0 {
		return nil
	}
	return codec.AsG722(p.encoder)
}

// add reports whether the batch has accepted the frame. The lock of p's owner is held.
func (b *encodeBatch) add(lane encodeLane, p *packer, pcm []int16) bool {
	lane.encoder = p.batchable()
	if lane.encoder == nil || b == nil || len(pcm) != g722.FrameSamples {
		return false
	}
	b.work.Load(len(b.lanes), lane.encoder, pcm)
	b.lanes = append(b.lanes, lane)
	return true
}

func (b *encodeBatch) runIfFull(by *Traffic) {
	if b != nil && (len(b.lanes) == g722.Lanes || len(b.listeners) == maxListeners) {
		b.run(by)
	}
}

func (b *encodeBatch) run(by *Traffic) {
	if b == nil || len(b.lanes) == 0 {
		return
	}
	b.work.Run()
	drain(&b.lanes, func(i int, lane encodeLane) {
		if lane.shared != nil {
			b.finishShared(i, lane)
		} else {
			b.send(i, lane, by)
		}
	})
	drain(&b.listeners, func(_ int, l listener) { l.session.sendShared(l.shared, by) })
}

func (b *encodeBatch) finishShared(i int, lane encodeLane) {
	sh := lane.shared
	sh.mu.Lock()
	defer sh.mu.Unlock()
	sh.batched = false
	if b.work.Store(i, lane.encoder, sh.out[:]) {
		sh.packets[0].at, sh.packets[0].n, sh.made = 0, g722.FrameOctets, 1
	}
}

func (b *encodeBatch) send(i int, lane encodeLane, by *Traffic) {
	s := lane.session
	s.mu.Lock()
	defer s.mu.Unlock()
	switch e := &s.encode; {
	case s.closed || e.header.SequenceNumber != lane.sequence: // a newer packet has taken this one's place
	case !s.sending() || e.pack.batchable() != lane.encoder:
		e.pause(uint32(s.agreed.Format.ClockRate / 50))
	case b.work.Store(i, lane.encoder, by.room()):
		s.transmit(g722.FrameOctets, by)
	}
}

// decodeBatch decodes the packets that wait in jitter buffers for the next tick, which adds no delay. A packet that is played in
// the tick of its arrival is decoded alone. A nil batch accepts nothing.
type decodeBatch struct {
	work  *g722.DecoderBatch
	lanes []decodeLane
}

type decodeLane struct {
	session *Session
	decoder *g722.Decoder
}

func newDecodeBatch() *decodeBatch {
	return &decodeBatch{work: new(g722.DecoderBatch), lanes: make([]decodeLane, 0, g722.Lanes)}
}

// add takes the session's next packet, if it is 20 ms of G.722. The session's lock is held.
func (b *decodeBatch) add(s *Session) {
	decoder, ok := s.decode.decoder.(*g722.Decoder)
	if !ok || b == nil {
		return
	}
	if payload := s.decode.buffer.Peek(); len(payload) == g722.FrameOctets && !decoder.Prepared(payload) {
		b.work.Load(len(b.lanes), decoder, payload)
		b.lanes = append(b.lanes, decodeLane{s, decoder})
	}
}

func (b *decodeBatch) runIfFull() {
	if b != nil && len(b.lanes) == g722.Lanes {
		b.run()
	}
}

func (b *decodeBatch) run() {
	if b == nil || len(b.lanes) == 0 {
		return
	}
	b.work.Run()
	drain(&b.lanes, func(i int, lane decodeLane) {
		lane.session.mu.Lock()
		defer lane.session.mu.Unlock()
		b.work.Store(i, lane.decoder)
	})
}

// drain calls do for each entry, and empties the list. A panic is logged, and costs only that entry's frame: it must not reach
// the unrelated call that happened to fill the batch.
func drain[T any](list *[]T, do func(int, T)) {
	for i, entry := range *list {
		_ = contain.Do("codec batch", nil, func() error { do(i, entry); return nil })
	}
	clear(*list)
	*list = (*list)[:0]
}
