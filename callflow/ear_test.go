package callflow

import (
	"context"
	"net"
	"sync"
	"time"

	"github.com/conclave-voice/conclave/media/codec/g711"
	"github.com/conclave-voice/conclave/testenv/loopback"
	"github.com/conclave-voice/conclave/testenv/tone"
)

// ear hears what is sent to a handset that names its port in the SDP. It has no jitter buffer: on a busy machine, that of the
// handset cuts and stretches a prompt until it is not known again.
type ear struct {
	*pair
	port uint16

	mu    sync.Mutex
	heard []int16
	last  time.Time // when the newest packet came
}

func (p *pair) ear() *ear {
	p.Helper()
	port := loopback.Ports(p, 2)
	conn, err := net.ListenPacket("udp4", loopback.Address(port))
	p.must(err)
	e := &ear{pair: p, port: uint16(port)}
	p.run(func(ctx context.Context) error {
		context.AfterFunc(ctx, func() { conn.Close() })
		e.listen(conn)
		return nil
	})
	return e
}

// listen decodes packets of G.711 until the socket is closed.
func (e *ear) listen(conn net.PacketConn) {
	laws := map[byte]*g711.Law{0: g711.MuLaw(), 8: g711.ALaw()}
	packet, pcm := make([]byte, 1500), make([]int16, 1500)
	for {
		n, _, err := conn.ReadFrom(packet)
		if err != nil {
			return
		}
		if law := laws[packet[1]&0x7f]; law != nil && n > 12 {
			n, _ = law.Decode(pcm, packet[12:n]) // there is room
			e.mu.Lock()
			e.heard, e.last = append(e.heard, pcm[:n]...), time.Now()
			e.mu.Unlock()
		}
	}
}

// hearsSaid waits until a prompt has been said. It looks once a second, and when nothing comes any more: looking costs time that
// the call needs.
func (e *ear) hearsSaid(said tone.Sound) {
	e.Helper()
	looked, best := 0, 0.0
	defer func() { e.Logf("what was heard is %.0f %% alike", 100*best) }()
	e.eventually("a handset is sent what is said", func() bool {
		e.mu.Lock()
		all, over := tone.Sound{Rate: 8000, Samples: e.heard}, time.Since(e.last) > 200*time.Millisecond
		e.mu.Unlock()
		if news := len(all.Samples) - looked; news == 0 || news < 8000 && !over {
			return false
		}
		from := time.Duration(max(0, looked-len(said.Samples))) * time.Second / 8000
		looked = len(all.Samples)
		_, likeness := tone.Find(tone.Join(all.Between(from, time.Hour), tone.Silence(8000, time.Second/2)), said)
		best = max(best, likeness)
		return best >= tone.Alike
	})
}
