package leg

import (
	"net/netip"
	"strings"
	"testing"

	"github.com/conclave-voice/conclave/media/codec"
	"github.com/conclave-voice/conclave/media/offeranswer"
)

// answers offers RTP at an address, and returns the one in the answer.
func (l *Leg) answers(t *testing.T, remote string) string {
	t.Helper()
	offer, err := offeranswer.Offer(codec.Standard().Formats(), offeranswer.Local{Addr: netip.MustParseAddrPort(remote), SessionID: 1, Version: 1}, offeranswer.SendRecv)
	if err != nil {
		t.Fatal(err)
	}
	answer, err := l.Offer(offer)
	if err != nil {
		t.Fatal(err)
	}
	return connection(answer)
}

// connection is the address of a description's c= line.
func connection(sdp []byte) string {
	_, rest, _ := strings.Cut(string(sdp), "c=IN ")
	line, _, _ := strings.Cut(rest, "\r\n")
	return line[len("IP4 "):]
}

// The advertised RTP address depends on the caller's location.
func TestAdvertisedAddressSuitsTheEndpoint(t *testing.T) {
	const v4, v6, public = "127.0.0.1", "::1", "203.0.113.5"
	for _, c := range []struct{ name, signals, offers, want string }{
		{"IPv4", "127.0.0.1", "127.0.0.1:9", v4},
		{"IPv6", "::1", "[::1]:9", v6},
		{"signals by IPv4, talks by IPv6", "127.0.0.1", "[::1]:9", v6},
		{"signals by IPv6, talks by IPv4", "::1", "127.0.0.1:9", v4},
		{"its IPv6 does not lead here", "127.0.0.1", "[2001:db8::7]:9", v4},
		{"its IPv4 does not lead here", "::1", "192.0.2.77:9", v6},
		{"on hold from the start", "::1", "0.0.0.0:9", v6},
		{"from outside", "198.51.100.7", "192.168.1.5:9", public},
		{"from outside, by IPv6", "2001:db8::7", "[2001:db8::7]:9", v6},
	} {
		t.Run(c.name, func(t *testing.T) {
			l, _ := open(t, from(c.signals))
			if got := l.answers(t, c.offers); got != c.want {
				t.Errorf("told %s, want %s", got, c.want)
			}
		})
	}
}

// Without an offer the signaling's family is used. A re-INVITE may change it, and an unchanged one keeps the address.
func TestFamilyFollowsTheEndpoint(t *testing.T) {
	l, _ := open(t, from("::1"))
	offer, err := l.LocalOffer()
	if err != nil || connection(offer) != "::1" {
		t.Fatalf("offered %s, %v", offer, err)
	}
	for i, step := range []struct{ offers, want string }{
		{"127.0.0.1:9", "127.0.0.1"}, {"0.0.0.0:9", "127.0.0.1"}, {"127.0.0.1:9", "127.0.0.1"}, {"[::1]:9", "::1"},
	} {
		if got := l.answers(t, step.offers); got != step.want {
			t.Errorf("step %d: told %s, want %s", i, got, step.want)
		}
	}
}

// After a failover the new node advertises a suitable address of its own.
func TestFailoverAdvertisesTheEndpointsFamily(t *testing.T) {
	l, _ := open(t, from("::1"))
	l.sdp.resume(State{Session: 7, Version: 3}, nil)
	offer, err := l.LocalOffer()
	if err != nil || connection(offer) != "::1" {
		t.Fatalf("offered %s, %v", offer, err)
	}
}
