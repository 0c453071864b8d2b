package wiretap

import (
	"net"
	"testing"
	"time"

	"go.uber.org/goleak"

	"github.com/conclave-voice/conclave/testenv/loopback"
)

func TestMain(m *testing.M) { goleak.VerifyTestMain(m) }

// Other tests may fill the tap's buffer, so packets are sent until some have been counted.
func TestCountsByPort(t *testing.T) {
	tap, first := Start(t), loopback.Ports(t, 2)
	tick, deadline := time.NewTicker(time.Millisecond), time.After(10*time.Second)
	defer tick.Stop()
	for port := first; port <= first+1; port++ {
		if n := tap.Arrived(port, port); n > 0 {
			t.Errorf("%d at port %d, before any was sent there", n, port)
		}
		conn, err := net.Dial("udp4", loopback.Address(port))
		if err != nil {
			t.Fatal(err)
		}
		defer conn.Close()
		sent := uint64(0)
		for ; tap.Arrived(port, port) < 3; sent++ {
			_, _ = conn.Write([]byte("hello")) // nobody is there, which the system may tell
			select {
			case <-tick.C:
			case <-deadline:
				t.Fatalf("nothing arrived at port %d", port)
			}
		}
		if n := tap.Arrived(port, port); n > sent {
			t.Errorf("%d of %d at port %d", n, sent, port)
		}
	}
}
