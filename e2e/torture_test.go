package e2e

import (
	"net"
	"testing"
	"time"

	"github.com/conclave-voice/conclave/testenv/baresip"
	"github.com/conclave-voice/conclave/testenv/torture"
)

// Torture messages, garbage and many unknown sources do not stop the node, and a call succeeds right after. sip/signaling tests the
// individual responses.
func TestTortureMessagesDoNotStopTheNode(t *testing.T) {
	ctx := within(t, 90*time.Second)
	n := startNode(t, ctx)
	messages := [][]byte{nil, []byte("\x00"), []byte("INVITE"), []byte("INVITE sip:x SIP/2.0\r\n\r\n"), make([]byte, 60000)}
	messages = append(messages, torture.All(t)...)
	for range 40 { // each time from another port
		c, err := net.Dial("udp", n.SIP())
		must(t, err)
		for _, m := range messages {
			if _, err := c.Write(m); err != nil {
				t.Fatal(err)
			}
		}
		c.Close()
	}
	p := phone(t, 0, baresip.Options{})
	dialIn(t, ctx, n, p, guestCode)
	joined(t, ctx, n, 1)
}
