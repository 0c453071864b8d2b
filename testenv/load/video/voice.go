package video

import (
	"bytes"
	"math/rand/v2"
	"time"

	"github.com/pion/rtcp"
	"github.com/pion/rtp"
)

const audioInterval, audioSamples = 20 * time.Millisecond, 160

// voice is the rtc.Handler of a G.711 call. It sends a tone, and times the packets of the mix.
type voice struct {
	conn   sender
	counts *counter
	out    rtp.Packet

	due       time.Time // of the last packet received
	sequence  uint16
	timestamp uint32
}

func newVoice(conn sender, counts *counter) *voice {
	period := []byte{0xff, 0xb8, 0xb0, 0xb8, 0xff, 0x38, 0x30, 0x38} // 1 kHz in µ-law
	return &voice{conn: conn, counts: counts,
		out: rtp.Packet{Header: rtp.Header{Version: 2, SSRC: rand.Uint32()}, Payload: bytes.Repeat(period, audioSamples/len(period))}}
}

func (v *voice) RTP(p *rtp.Packet, arrived time.Time) {
	lost, due := int(int16(p.SequenceNumber-v.sequence))-1, v.due.Add(time.Duration(p.Timestamp-v.timestamp)*audioInterval/audioSamples)
	if v.due.IsZero() {
		lost = 0
	}
	if v.due.IsZero() || arrived.Before(due) {
		due = arrived
	}
	v.due, v.sequence, v.timestamp = due, p.SequenceNumber, p.Timestamp
	v.counts.add(func(t *Tally) {
		t.AudioPackets++
		t.AudioLost += lost
		t.AudioLateness.Record(arrived.Sub(due))
	})
}

func (*voice) RTCP(rtcp.Packet) {}

func (v *voice) Tick(time.Time) {
	v.out.SequenceNumber++
	v.out.Timestamp += audioSamples
	v.conn.SendRTP(&v.out)
}
