package video

import (
	"encoding/binary"
	"math/rand/v2"
	"time"

	"github.com/pion/interceptor/pkg/twcc"
	"github.com/pion/rtcp"
	"github.com/pion/rtp"
	"github.com/pion/rtp/codecs"
)

const (
	// feedbackTicks is the interval of transport-wide feedback: 100 ms.
	feedbackTicks = FrameRate / 10
	// refreshTicks is that of key-frame requests for a stream that cannot be decoded: 200 ms.
	refreshTicks = FrameRate / 5
	maxFrame     = 1 << 20
)

// viewer checks the pictures of a connection, and sends feedback. It sends no NACKs, so any loss shows.
type viewer struct {
	conn     sender
	known    catalogue
	counts   *counter
	pictures chan<- time.Time // gets their arrival, as far as it has room

	ssrc     uint32
	began    time.Time
	arrivals *twcc.Recorder
	tiles    map[uint32]*tile
	ticks    int
}

// tile is one received stream.
type tile struct {
	frame    []byte
	packets  int
	sequence uint16
	next     position // the inter frame that could be decoded now
	frozen   bool
}

func newViewer(conn sender, known catalogue, counts *counter, pictures chan<- time.Time) *viewer {
	ssrc := rand.Uint32()
	return &viewer{conn: conn, known: known, counts: counts, pictures: pictures,
		ssrc: ssrc, began: time.Now(), arrivals: twcc.NewRecorder(ssrc), tiles: map[uint32]*tile{}}
}

func (v *viewer) RTP(p *rtp.Packet, arrived time.Time) {
	if number := p.GetExtension(transportID); len(number) == 2 {
		v.arrivals.Record(p.SSRC, binary.BigEndian.Uint16(number), arrived.Sub(v.began).Microseconds())
	}
	var vp8 codecs.VP8Packet
	part, err := vp8.Unmarshal(p.Payload)
	if err != nil || p.PayloadType != vp8Type {
		v.counts.add(func(t *Tally) { t.Padding++ })
		return
	}
	t := v.tiles[p.SSRC]
	if t == nil {
		t = &tile{}
		v.tiles[p.SSRC] = t
	}
	if vp8.S == 1 || len(t.frame) > maxFrame {
		t.frame, t.packets = t.frame[:0], 0
	}
	t.frame, t.packets, t.sequence = append(t.frame, part...), t.packets+1, p.SequenceNumber
	if p.Marker {
		v.show(t, arrived)
	}
}

// show counts a frame that has ended.
func (v *viewer) show(t *tile, arrived time.Time) {
	size := max(len(t.frame)-stampSize, 0)
	at, found := v.known.find(t.frame[:size])
	t.frozen = !found || at.index > 0 && at != t.next
	if t.frozen {
		v.counts.add(func(all *Tally) { all.Broken++ })
		return
	}
	t.next = position{at.clip, at.index + 1}
	sent := time.Unix(0, int64(binary.BigEndian.Uint64(t.frame[size:])))
	v.counts.add(func(all *Tally) {
		all.Pictures++
		all.Packets += t.packets
		all.Bytes += size
		all.Delay.Record(arrived.Sub(sent))
	})
	trySend(v.pictures, arrived)
}

func (v *viewer) tick() {
	v.ticks++
	if v.ticks%feedbackTicks == 0 && v.arrivals.PacketsHeld() > 0 {
		for _, feedback := range v.arrivals.BuildFeedbackPacket() {
			v.conn.SendRTCP(feedback)
			v.counts.add(func(t *Tally) { t.Feedback++ })
		}
	}
	var reports []rtcp.ReceptionReport
	for ssrc, t := range v.tiles {
		if t.frozen && v.ticks%refreshTicks == 0 {
			t.frozen = false
			v.conn.SendRTCP(&rtcp.PictureLossIndication{SenderSSRC: v.ssrc, MediaSSRC: ssrc})
		}
		if v.ticks%FrameRate == 0 {
			reports = append(reports, rtcp.ReceptionReport{SSRC: ssrc, LastSequenceNumber: uint32(t.sequence)})
		}
	}
	if reports != nil {
		v.conn.SendRTCP(&rtcp.ReceiverReport{SSRC: v.ssrc, Reports: reports})
	}
}
