package secure

import (
	"bytes"
	"encoding/binary"
	"net/netip"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/pion/stun/v4"

	"github.com/conclave-voice/conclave/media/offeranswer"
)

func channel(t testing.TB) *Channel {
	c := New()
	t.Cleanup(c.Close)
	return c
}

func apply(t testing.TB, c *Channel, p offeranswer.Profile, peer offeranswer.Keys) {
	t.Helper()
	if err := c.Apply(p, peer); err != nil {
		t.Fatal(err)
	}
}

// bySDES exchanges the keys of two channels.
func bySDES(t testing.TB, a, b *Channel, suite string) {
	p := offeranswer.Profile{Keying: offeranswer.SDES, Suite: suite}
	apply(t, a, p, offeranswer.Keys{Master: string(b.Master(suite))})
	apply(t, b, p, offeranswer.Keys{Master: string(a.Master(suite))})
}

var speech = []byte("twenty milliseconds of speech")

func packet(ssrc uint32, sequence uint16) []byte {
	b := binary.BigEndian.AppendUint16([]byte{0x80, 0}, sequence)
	return append(binary.BigEndian.AppendUint32(append(b, 0, 0, 0, 0), ssrc), speech...)
}

// hears reports whether one channel can decrypt a packet of the other.
func hears(to, from *Channel, ssrc uint32, sequence uint16) bool {
	sealed, ok := from.Seal(packet(ssrc, sequence))
	if !ok {
		return false
	}
	plain, ok := to.Open(nil, sealed)
	return ok && bytes.Equal(plain, packet(ssrc, sequence))
}

func TestOnlyThePeerIsHeardAndOnce(t *testing.T) {
	for _, suite := range offeranswer.Suites {
		a, b, stranger := channel(t), channel(t), channel(t)
		bySDES(t, stranger, channel(t), suite.Name)
		bySDES(t, a, b, suite.Name)
		sealed, _ := a.Seal(packet(1, 1))
		if bytes.Contains(sealed, speech[:8]) || len(sealed) > len(packet(1, 1))+Overhead {
			t.Errorf("%s: %q", suite.Name, sealed)
		}
		changed := bytes.Clone(sealed)
		changed[20]++
		for i, c := range []struct {
			packet []byte
			taken  bool
		}{{changed, false}, {packet(1, 1), false}, {sealed, true}, {sealed, false}} {
			if _, ok := b.Open(nil, c.packet); ok != c.taken {
				t.Errorf("%s: packet %d is taken: %v", suite.Name, i, ok)
			}
		}
		report, _ := b.SealReport([]byte{0x80, 201, 0, 1, 0, 0, 0, 2})
		if _, ok := a.OpenReport(report); !ok || hears(b, stranger, 1, 2) || !hears(a, b, 2, 1) {
			t.Errorf("%s: a report is taken: %v", suite.Name, ok)
		}
		bySDES(t, a, b, suite.Name)
		if hears(b, a, 1, 1) {
			t.Errorf("%s: a re-INVITE has a packet taken again", suite.Name)
		}
	}
}

// Failover after hours: the phone keeps its keys, and does not signal its rollover counter.
func TestCallIsTakenOver(t *testing.T) {
	suite := offeranswer.Suites[0].Name
	phone, first, next := channel(t), channel(t), channel(t)
	bySDES(t, phone, first, suite)
	const rollovers = 40
	for n := 0; n < rollovers<<16; n += 1 << 13 {
		phone.Seal(packet(1, uint16(n)))
	}
	if err := next.ImportKeys(first.ExportKeys()); err != nil {
		t.Fatal(err)
	}
	apply(t, next, first.profile, first.peer)
	lost := uint16(0)
	for ; lost < 100 && !hears(next, phone, 1, lost); lost++ {
	}
	if lost > rollovers/guesses || !hears(next, phone, 1, lost+1) || !hears(phone, next, 77, 1) {
		t.Errorf("%d packets were lost", lost)
	}
}

// shake exchanges the flights of two channels, as ticks do, and drops those that lose selects.
func shake(a, b *Channel, lose func(n int) bool) {
	for n, tick := 0, 0; tick < 2000 && !((a.Ready() || a.Failure() != nil) && (b.Ready() || b.Failure() != nil) && tick > 50); tick++ {
		for _, way := range [][2]*Channel{{a, b}, {b, a}} {
			for record := way[0].Flight(); record != nil; record = way[0].Flight() {
				n++
				if !lose(n) {
					way[1].ReceiveHandshake(record)
				}
			}
		}
		time.Sleep(20 * time.Millisecond) // of a fake clock
	}
}

func byDTLS(t *testing.T, client, server *Channel, clients string) {
	apply(t, client, offeranswer.Profile{Keying: offeranswer.DTLS, Client: true}, offeranswer.Keys{Fingerprint: strings.ToLower(server.Fingerprint())})
	apply(t, server, offeranswer.Profile{Keying: offeranswer.DTLS}, offeranswer.Keys{Fingerprint: strings.ToLower(clients)})
}

func TestHandshakeThroughLoss(t *testing.T) {
	for lost := range 8 {
		synctest.Test(t, func(t *testing.T) {
			a, b, next := channel(t), channel(t), channel(t)
			byDTLS(t, a, b, a.Fingerprint())
			shake(a, b, func(n int) bool { return n == lost })
			if !hears(a, b, 1, 1) || !hears(b, a, 2, 1) {
				t.Fatalf("without datagram %d: %v, %v", lost, a.Failure(), b.Failure())
			}
			if a.Flight() != nil || b.Flight() != nil || a.handshake != nil || b.handshake != nil {
				t.Error("the handshake goes on, though both have shown that they have the keys")
			}
			// The phone ignores that the next node has another certificate.
			if err := next.ImportKeys(b.ExportKeys()); err != nil {
				t.Fatal(err)
			}
			apply(t, next, b.profile, b.peer)
			time.Sleep(2 * handshakeTime)
			next.Flight()
			if next.Failure() != nil || !hears(next, a, 2, 2) || !hears(a, next, 3, 1) {
				t.Errorf("after a take-over: %v", next.Failure())
			}
		})
	}
}

func TestHandshakesThatFail(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		a, b := channel(t), channel(t)
		byDTLS(t, a, b, fingerprint("sha-256", []byte("another")))
		shake(a, b, func(int) bool { return false })
		if a.Ready() || b.Ready() || b.Failure() == nil || !strings.Contains(b.Failure().Error(), "does not match the fingerprint in its SDP") {
			t.Errorf("with another certificate: %v", b.Failure())
		}
		a, b = channel(t), channel(t)
		byDTLS(t, a, b, a.Fingerprint())
		shake(a, b, func(int) bool { return true })
		if b.Failure() == nil || !strings.Contains(b.Failure().Error(), "firewall") {
			t.Errorf("with nothing that arrives: %v", b.Failure())
		}
	})
}

func check(c offeranswer.Credentials, before, behind []stun.Setter) []byte {
	all := append([]stun.Setter{stun.TransactionID, stun.BindingRequest, stun.NewUsername(c.Ufrag + ":peer")}, before...)
	return stun.MustBuild(append(append(all, stun.NewShortTermIntegrity(c.Password)), behind...)...).Raw
}

func TestChecks(t *testing.T) {
	c, from := channel(t), netip.MustParseAddrPort("203.0.113.5:4000")
	peer := offeranswer.Credentials{Ufrag: "peer", Password: "one"}
	ours := c.ICE(peer)
	nominate := []stun.Setter{stun.RawAttribute{Type: stun.AttrUseCandidate}}
	if response, _ := c.Check(check(offeranswer.Credentials{Ufrag: ours.Ufrag, Password: "guessed"}, nominate, nil), from, 0); response != nil {
		t.Error("a check without the password is answered")
	}
	for i, k := range []struct {
		request []byte
		chosen  bool
	}{{check(ours, nil, nil), true}, {check(ours, nil, nil), false}, {check(ours, nil, nominate), false}, {check(ours, nominate, nil), true}} {
		response, chosen := c.Check(k.request, from, 0)
		m, seen := &stun.Message{Raw: response}, stun.XORMappedAddress{}
		if m.Decode() != nil || stun.NewShortTermIntegrity(ours.Password).Check(m) != nil || seen.GetFrom(m) != nil || seen.String() != from.String() || chosen != k.chosen {
			t.Errorf("check %d: %v, chosen %v", i, m, chosen)
		}
	}
	if c.ICE(peer) != ours || c.ICE(offeranswer.Credentials{}) != ours {
		t.Error("the credentials change without a restart")
	}
	restarted := c.ICE(offeranswer.Credentials{Ufrag: "peer", Password: "two"})
	old, _ := c.Check(check(ours, nominate, nil), from, 0)
	if _, chosen := c.Check(check(restarted, nil, nil), from, 0); old != nil || !chosen {
		t.Errorf("after a restart, an old check is answered by %v, and a new one chosen: %v", old, chosen)
	}
}

func FuzzDatagram(f *testing.F) {
	a, b := channel(f), channel(f)
	bySDES(f, a, b, offeranswer.Suites[1].Name)
	f.Add(check(a.ICE(offeranswer.Credentials{}), nil, nil)[:40])
	f.Add(packet(1, 1))
	f.Add([]byte{0x80, 200, 0, 0, 0, 0, 0, 0, 0x80})
	f.Fuzz(func(t *testing.T, datagram []byte) {
		_, rtp := a.Open(nil, bytes.Clone(datagram))
		_, rtcp := a.OpenReport(bytes.Clone(datagram))
		if response, _ := a.Check(datagram, netip.MustParseAddrPort("192.0.2.1:9"), 0); rtp || rtcp || response != nil {
			t.Errorf("%q is taken", datagram)
		}
	})
}

// The cost of SRTP per caller and tick: one G.711 packet is decrypted, and one encrypted.
func BenchmarkPacket(b *testing.B) {
	for _, suite := range offeranswer.Suites[:2] {
		b.Run(suite.Name, func(b *testing.B) {
			one, other := channel(b), channel(b)
			bySDES(b, one, other, suite.Name)
			out, in := make([]byte, 12+160, 12+160+Overhead), make([]byte, 0, 256)
			b.ReportAllocs()
			for n := uint16(0); b.Loop(); n++ {
				out[0] = 0x80
				binary.BigEndian.PutUint16(out[2:], n)
				sealed, _ := one.Seal(out)
				if _, ok := other.Open(in, sealed); !ok {
					b.Fatal("not opened")
				}
			}
		})
	}
}
