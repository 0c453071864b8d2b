package fax

import (
	"testing"

	"github.com/conclave-voice/conclave/testenv/pcap"
)

// wire is a Line without a socket.
type wire struct {
	Line
	t38 bool
}

func (w wire) Faxes() bool     { return w.t38 }
func (wire) Codec() pcap.Codec { return pcap.PCMA }

func TestMachinesNoticeALoss(t *testing.T) {
	for _, c := range []struct {
		t38     bool
		lost    int // frames in a row, every five seconds
		arrives bool
	}{{false, 0, true}, {false, 1, false}, {true, 1, true}, {true, 20, false}} {
		x := newTransmission(t, [2]Line{wire{t38: c.t38}, wire{t38: c.t38}})
		err := x.run(func(n int) {
			for i, m := range x.machines {
				for _, datagram := range m.advance() {
					if n%250 >= c.lost {
						x.machines[1-i].receive(datagram)
					}
				}
			}
		})
		if (err == nil) != c.arrives {
			t.Errorf("%+v: %v", c, err)
		}
	}
}
