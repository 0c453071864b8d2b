package addresses

import (
	"net/netip"
	"testing"
)

func TestPrivate(t *testing.T) {
	for text, private := range map[string]bool{
		"10.1.2.3": true, "172.31.0.1": true, "192.168.1.5": true, "100.64.0.1": true, "100.127.255.254": true, "192.0.0.1": true,
		"169.254.3.4": true, "127.0.0.1": true, "0.0.0.0": true, "fd00::2": true, "fe80::1": true, "::1": true, "::ffff:10.0.0.1": true,
		"100.128.0.1": false, "172.32.0.1": false, "192.0.0.8": false, "198.51.100.7": false, "2001:db8::1": false,
	} {
		if got := Private(netip.MustParseAddr(text)); got != private {
			t.Errorf("%s is private: %v", text, got)
		}
	}
}

// A private address is accepted only from a peer in the same scope.
func TestPlausible(t *testing.T) {
	for _, c := range []struct {
		named, seen string
		want        bool
	}{
		{"198.51.100.9", "203.0.113.7", true},
		{"198.51.100.9", "10.0.0.7", true},
		{"10.1.0.9", "10.0.0.7", true},
		{"192.168.1.5", "127.0.0.1", true},
		{"127.0.0.9", "127.0.0.1", true},
		{"169.254.1.2", "169.254.3.4", true},
		{"10.1.0.9", "203.0.113.7", false},
		{"100.64.0.9", "203.0.113.7", false},
		{"fd00::9", "2001:db8::7", false},
		{"127.0.0.1", "10.0.0.7", false},
		{"::ffff:127.0.0.1", "203.0.113.7", false},
		{"::1", "2001:db8::7", false},
		{"169.254.1.2", "10.0.0.7", false},
		{"fe80::9", "fd00::7", false},
		{"0.0.0.0", "127.0.0.1", false},
		{"239.1.1.1", "10.0.0.7", false},
		{"ff02::1", "fe80::7", false},
		{"255.255.255.255", "10.0.0.7", false},
	} {
		if got := Plausible(netip.MustParseAddr(c.named), netip.MustParseAddr(c.seen)); got != c.want {
			t.Errorf("%s of one at %s: %v", c.named, c.seen, got)
		}
	}
}

func TestPublicAddressIsAdvertisedToExternalCallers(t *testing.T) {
	inside, outside := netip.MustParseAddr("172.31.4.9"), netip.MustParseAddr("198.51.100.7")
	own, public := netip.MustParseAddr("172.31.0.5"), netip.MustParseAddr("203.0.113.5")
	nat := Public{public}
	for _, c := range []struct {
		name  string
		nat   Public
		own   netip.Addr
		peers []netip.Addr
		want  netip.Addr
	}{
		{"from outside", nat, own, []netip.Addr{outside}, public},
		{"from inside", nat, own, []netip.Addr{inside}, own},
		{"a telephone outside, by a proxy inside", nat, own, []netip.Addr{inside, outside}, public},
		{"a telephone behind a NAT of its own", nat, own, []netip.Addr{outside, inside}, public},
		{"another node", nat, own, nil, own},
		{"no NAT", nil, own, []netip.Addr{outside}, own},
		{"the NAT is of the other family", nat, netip.MustParseAddr("2001:db8::5"), []netip.Addr{outside}, netip.MustParseAddr("2001:db8::5")},
	} {
		if got := c.nat.Advertised(c.own, c.peers...); got != c.want {
			t.Errorf("%s: told %s, want %s", c.name, got, c.want)
		}
	}
}

func TestReaches(t *testing.T) {
	for _, c := range []struct {
		own, peer string
		want      bool
	}{
		{"127.0.0.1", "127.0.0.9", true},
		{"127.0.0.1", "198.51.100.7", false},
		{"::1", "2001:db8::7", false},
		{"127.0.0.1", "::1", false},
		{"127.0.0.1", "0.0.0.0", false},
	} {
		if got := Reaches(netip.MustParseAddr(c.own), netip.MustParseAddr(c.peer)); got != c.want {
			t.Errorf("%s reaches %s: %v", c.own, c.peer, got)
		}
	}
}
