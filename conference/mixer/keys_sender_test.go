package mixer

import (
	"cmp"
	"encoding/binary"
	"math/rand/v2"
	"slices"
	"strings"
	"time"

	"github.com/pion/rtp"

	"github.com/conclave-voice/conclave/media/codec/g711"
	"github.com/conclave-voice/conclave/media/dtmf"
)

// eventStream is the SSRC under which an endpoint sends telephone events.
type eventStream int

const (
	audioStream eventStream = iota
	ownStream
	streamForEachKey
)

// keyHabits is how an endpoint sends keys, and what its network does to them. Times are in ms.
type keyHabits struct {
	Events, Info, Tones bool // at least one
	Negotiates          bool // telephone events
	PacketTime          int
	Stream              eventStream
	Sloppy              bool // its events have a new timestamp in each packet
	Pauses              bool // it sends nothing between the beginning and the end of a long key
	Suppresses          bool // it sends no silence
	InfoAtEnd           bool
	Loss, Reordering    float64
}

func randomHabits(r *rand.Rand) keyHabits {
	coin := func() bool { return r.IntN(2) == 0 }
	ways := 1 + r.IntN(7)
	h := keyHabits{Events: ways&1 != 0, Info: ways&2 != 0, Tones: ways&4 != 0, PacketTime: 10 * (1 + r.IntN(4)),
		Stream: eventStream(r.IntN(3)), Suppresses: coin(), InfoAtEnd: coin(), Loss: 0.1 * float64(r.IntN(3)), Reordering: 0.1 * float64(r.IntN(2))}
	h.Negotiates = h.Events || coin()
	h.Pauses = !h.Tones && coin()
	h.Sloppy = !h.Pauses && r.IntN(4) == 0
	return h
}

// arrival is an RTP packet, or else the digit of an INFO.
type arrival struct {
	at     int // ms
	packet *rtp.Packet
	info   dtmf.Digit
}

// keySender writes down what arrives from an endpoint with PCMU.
type keySender struct {
	keyHabits
	random    *rand.Rand
	now       int    // ms
	timestamp uint32 // at 0 ms
	sequence  uint16 // of the audio
	eventSSRC uint32
	eventSeq  uint16
	arrivals  []arrival
}

// dial presses keys, and returns the arrivals in their order.
func (s *keySender) dial(keys string) []arrival {
	s.eventSSRC, s.eventSeq = 2, uint16(s.random.Uint32())
	s.silence(100)
	for _, key := range keys {
		s.press(dtmf.Digit(key))
		s.silence(120 + s.random.IntN(4)*s.random.IntN(250))
	}
	slices.SortStableFunc(s.arrivals, func(a, b arrival) int { return cmp.Compare(a.at, b.at) })
	return s.arrivals
}

func (s *keySender) clock() uint32 { return s.timestamp + uint32(8*s.now) }

func (s *keySender) unlucky(probability float64) bool { return s.random.Float64() < probability }

func (s *keySender) silence(ms int) {
	for end, first := s.now+ms, true; s.now < end; s.now, first = s.now+s.PacketTime, false {
		if !s.Suppresses || first {
			s.audio(make([]int16, 8*s.PacketTime), !first && s.unlucky(s.Loss))
		}
	}
}

func (s *keySender) audio(pcm []int16, lost bool) {
	p := &rtp.Packet{Header: rtp.Header{Version: 2, SSRC: 1, SequenceNumber: s.sequence, Timestamp: s.clock()}, Payload: make([]byte, len(pcm))}
	_, _ = g711.MuLaw().Encode(p.Payload, pcm)
	s.sequence++
	if !lost {
		s.arrivals = append(s.arrivals, arrival{at: s.now, packet: p})
	}
}

// press sends one key. No method can make up for every loss, so one end packet arrives, and a tone loses one packet at most.
func (s *keySender) press(key dtmf.Digit) {
	packets := (120+s.random.IntN(100))/s.PacketTime + 1
	if s.random.IntN(4) == 0 {
		packets += (600 + s.random.IntN(900)) / s.PacketTime
	}
	length := packets * s.PacketTime
	if s.Info {
		at := s.now + s.random.IntN(80)
		if s.InfoAtEnd {
			at += length
		}
		s.arrivals = append(s.arrivals, arrival{at: at, info: key})
	}
	if s.Stream == streamForEachKey {
		s.eventSSRC, s.eventSeq = s.eventSSRC+1, 0
	}
	pcm, lostTone := make([]int16, 8*length), -1
	if s.Tones {
		pcm, _ = dtmf.Generate(key, 8000, time.Duration(length)*time.Millisecond, -10)
	}
	if s.unlucky(3 * s.Loss) {
		lostTone = s.random.IntN(packets)
	}
	for i := 0; i < packets; i, s.now = i+1, s.now+s.PacketTime {
		last := i == packets-1
		if s.Pauses && i > 1 && !last {
			continue
		}
		if s.Tones || !s.Events || s.Stream != audioStream {
			s.audio(pcm[8*s.PacketTime*i:][:8*s.PacketTime], i == lostTone)
		}
		if s.Events && !last {
			s.event(key, i, false, s.unlucky(s.Loss))
		} else if s.Events {
			survivor := s.random.IntN(3)
			for n := range 3 {
				s.event(key, i, true, n != survivor && s.unlucky(s.Loss))
			}
		}
	}
}

// event sends the report on the nth packet time of a key.
func (s *keySender) event(key dtmf.Digit, n int, ends, lost bool) {
	h := rtp.Header{Version: 2, PayloadType: 101, Marker: n == 0, SSRC: 1, Timestamp: s.clock()}
	if s.Stream == streamForEachKey {
		h.Timestamp = uint32(8 * n * s.PacketTime)
	} else if s.Stream == ownStream {
		h.Timestamp += 1 << 30
	}
	if !s.Sloppy {
		h.Timestamp -= uint32(8 * n * s.PacketTime)
	}
	sequence := &s.sequence
	if s.Stream != audioStream {
		h.SSRC, sequence = s.eventSSRC, &s.eventSeq
	}
	h.SequenceNumber = *sequence
	*sequence++
	payload := []byte{byte(strings.IndexByte(eventCodes, byte(key))), 10}
	if ends {
		payload[1] |= 0x80
	}
	payload = binary.BigEndian.AppendUint16(payload, uint16(8*(n+1)*s.PacketTime))
	at := s.now
	if s.unlucky(s.Reordering) {
		at += 2 * s.PacketTime
	}
	if !lost {
		s.arrivals = append(s.arrivals, arrival{at: at, packet: &rtp.Packet{Header: h, Payload: payload}})
	}
}

const eventCodes = "0123456789*#ABCD"
