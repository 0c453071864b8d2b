package link

import "time"

// The parties of a two-party call get each other's RTP packets, in place of a voice that a mixer has made. These travel under the voice's
// name, so the same rules decide who receives them. Package session knows their content.

// passthrough is the payload type of such datagrams.
const passthrough coding = 97

// Passthrough sends a speaker's packets to the node of its listener. One goroutine at a time may use those of a speaker.
type Passthrough struct {
	Speaker *Speaker
	To      *Link
	Monitor *Link // to a node that only decodes them, as for a recording; may be nil
}

// Send sends a packet. While the link is down it also goes to the speaker's other nodes, one of which may relay it.
func (p Passthrough) Send(packet []byte) {
	s, to, down := &p.Speaker.passed, p.Speaker.to.Load(), p.To.Lost() > 3*keepAliveInterval
	s.content = append(append(s.content[:0], to.id[:]...), packet...)
	for _, l := range to.links {
		if l == p.To || l == p.Monitor || down {
			s.datagram = l.send(s.datagram[:0], [headerLength]byte{0: 2 << 6, 1: byte(passthrough)}, s.content)
		}
	}
}

// OnPassthrough sets the receiver of such packets. It must not block, or keep them.
func (v *Voice) OnPassthrough(receive func(packet []byte, now time.Duration)) {
	v.passthrough.Store(&receive)
}
