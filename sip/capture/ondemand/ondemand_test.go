package ondemand

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"net"
	"net/netip"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/jonboulle/clockwork"

	"github.com/conclave-voice/conclave/cluster/rpc"
	"github.com/conclave-voice/conclave/internal/telephone"
	"github.com/conclave-voice/conclave/sip/capture/siptext"
	"github.com/conclave-voice/conclave/store"
	"github.com/conclave-voice/conclave/store/personal"
	"github.com/conclave-voice/conclave/testenv/tools"
)

var (
	addr        = netip.MustParseAddrPort
	phone, here = addr("198.51.100.1:40000"), addr("192.0.2.1:5060")
)

func isOwn(a netip.Addr) bool { return a == here.Addr() }

func invite(callID, from, to string, headers ...string) []byte {
	return fmt.Appendf(nil, "INVITE sip:%[3]s@example.com SIP/2.0\r\nVia: SIP/2.0/TLS a;branch=z9hG4bK%[1]s\r\nCall-ID: %[1]s\r\n"+
		"From: <sip:%[2]s@example.com>;tag=1\r\nTo: <sip:%[3]s@example.com>\r\nCSeq: 1 INVITE\r\n%[4]s\r\n\r\n",
		callID, from, to, strings.Join(append(headers, "Content-Length: 0"), "\r\n"))
}

// fixture has two nodes.
type fixture struct {
	*testing.T
	Coordinator
	clock *clockwork.FakeClock
	a, b  *Recorder
}

func newFixture(t *testing.T) *fixture {
	f := &fixture{T: t, clock: clockwork.NewFakeClock()}
	f.a, f.b = f.recorder("a"), f.recorder("b")
	f.Coordinator = Coordinator{Recorder: f.a, others: func() []node { return []node{f.b} }}
	return f
}

func (f *fixture) recorder(name string) *Recorder {
	return NewRecorder(Config{Place: store.Place{Site: "s", Node: name}, Clock: f.clock, IsOwn: isOwn,
		CustomerOf: func(_ context.Context, party string) (store.CustomerID, error) {
			return map[string]store.CustomerID{"bob": "acme", "eve": "other", "bob@bolt.example.com": "bolt"}[party], nil
		}})
}

func (f *fixture) must(err error) {
	f.Helper()
	if err != nil {
		f.Fatal(err)
	}
}

func (f *fixture) captureBob() ID {
	c, err := f.Start(f.Context(), Target{User: "bob", Customer: "acme"}, Filter{User: "bob"}, time.Minute)
	f.must(err)
	return c.ID
}

func (f *fixture) see(r *Recorder, raw []byte) {
	f.clock.Advance(time.Millisecond)
	r.Message("TLS", phone, here, raw)
}

func (f *fixture) collect(id ID) File {
	f.Helper()
	file, err := f.Collect(f.Context(), id)
	f.must(err)
	return file
}

func (f *fixture) hasCallIDs(id ID, want string) {
	f.Helper()
	var got []string
	for _, m := range f.collect(id).messages {
		got = append(got, string(siptext.Header(m.Text, "Call-ID", "i")))
	}
	if strings.Join(got, " ") != want {
		f.Errorf("the capture has %q, want %q", got, want)
	}
}

func TestDialogsAreFollowed(t *testing.T) {
	f := newFixture(t)
	f.a.config.Correlation = func(raw []byte) string {
		return map[string]string{"later": "1"}[string(siptext.Header(raw, "Call-ID"))]
	}
	id := f.captureBob()
	f.see(f.a, invite("1", "Bob", "100"))
	f.see(f.b, invite("2", "anonymous", "100", `Authorization: Digest username="bob@example.com"`))
	f.see(f.a, invite("other", "bobby", "100"))
	f.see(f.a, []byte("SIP/2.0 403 Forbidden\r\ni: 1\r\n\r\n"))
	f.see(f.a, invite("focus", "101", "room", "X-CID: 1"))
	f.see(f.a, invite("later", "101", "100"))
	f.hasCallIDs(id, "1 2 1 focus later")
}

func TestNumbersInAnyNotation(t *testing.T) {
	germany, _ := telephone.In("DE")
	for typed, country := range map[string]telephone.Country{"089 / 123456": germany, "+49 89 123456": {}, "0049 89 123456": {}} {
		filter, err := NumberFilter(country, typed)
		if err != nil {
			t.Fatal(err)
		}
		for uri, want := range map[string]bool{
			"sip:+4989123456@a": true, "sips:%2B4989123456;npdi@a": true, "TEL:+49-89-123456": true, "sip:089123456@a": true,
			"sip:004989123456@a": true, "sip:*67089123456%23@a": true, "sip:99%234989123456@a": true, "sip:089123456,,12@a": true,
			"sip:+4389123456@a": false, "sip:0891234567@a": false, "sip:123456@a": false, "sip:a": false,
		} {
			if filter.matchesText(nil, []byte("To: <"+uri+">")) != want {
				t.Errorf("%s (%+v) and %s: want %t", typed, filter, uri, want)
			}
		}
	}
	if short, err := NumberFilter(germany, "112"); err != nil || !short.matchesNumber("112") || short.matchesNumber("089112") {
		t.Errorf("a short number must match exactly: %+v, %v", short, err)
	}
}

func TestCarrier(t *testing.T) {
	filter := CarrierFilter(t.Context(), net.DefaultResolver, store.Carrier{Address: "2001:db8::7", Transport: store.TransportTLS,
		SIP: store.CarrierSIP{Proxy: "192.0.2.1:5080", RedirectHosts: []string{"192.0.2.0/25", "gw.example.net"}}})
	for peer, want := range map[string]bool{"[2001:db8::7]:41000": true, "192.0.2.1:5080": true, "192.0.2.9:1": true, phone.String(): false} {
		if filter.matchesEnds(addr(peer), here, isOwn) != want || filter.matchesEnds(here, addr(peer), isOwn) != want {
			t.Errorf("%s: want %t", peer, want)
		}
	}
	if !filter.matchesText([]byte("OPTIONS sip:GW.example.net:5060 SIP/2.0"), nil) {
		t.Error("its name does not match")
	}
}

func TestTwoNodesSeeOneMessage(t *testing.T) {
	f := newFixture(t)
	id := f.captureBob()
	for _, r := range []*Recorder{f.a, f.b, f.b} { // with a retransmission
		f.see(r, invite("1", "bob", "100"))
	}
	f.hasCallIDs(id, "1 1")
}

func TestEndAndExpiry(t *testing.T) {
	f := newFixture(t)
	stopped, timed := f.captureBob(), f.captureBob()
	f.see(f.b, invite("1", "bob", "100"))
	if c, err := f.Stop(t.Context(), stopped); err != nil || c.Running {
		t.Errorf("after the stop: %+v, %v", c, err)
	}
	f.see(f.b, invite("2", "bob", "100"))
	f.clock.Advance(time.Minute)
	late := invite("3", "bob", "100")
	f.see(f.b, late)
	f.hasCallIDs(stopped, "1")
	f.hasCallIDs(timed, "1 2")
	if n := testing.AllocsPerRun(10, func() { f.b.Message("UDP", phone, here, late) }); n > 0 {
		t.Errorf("%v allocations while no capture runs", n)
	}
	f.clock.Advance(Retention)
	if left := f.List(t.Context()); len(left) > 0 {
		t.Errorf("not expired: %+v", left)
	}
}

func TestBounds(t *testing.T) {
	f := newFixture(t)
	id, large := f.captureBob(), invite("1", "bob", "100", "Subject: "+strings.Repeat("a", 60_000))
	for range 150 {
		f.see(f.b, large)
	}
	file := f.collect(id)
	if len(file.messages) != maxNodeBytes/(len(large)+1+messageOverhead) || !strings.Contains(fmt.Sprint(file.Warnings()), "limit at b") {
		t.Errorf("%d messages, and the warnings %q", len(file.messages), file.Warnings())
	}
	for range MaxCaptures - 1 {
		f.captureBob()
	}
	if _, err := f.Start(t.Context(), Target{}, Filter{}, time.Minute); !errors.Is(err, ErrTooMany) {
		t.Errorf("one capture too many: %v", err)
	}
	f.must(f.Remove(t.Context(), id))
	f.captureBob()
}

type olderNode struct{ *Recorder }

func (olderNode) apply(context.Context, command) ([]part, error) { return nil, rpc.ErrNoMethod }

func TestMissingNodes(t *testing.T) {
	f := newFixture(t)
	id := f.captureBob()
	for want, others := range map[string][]node{"has restarted": {f.recorder("b")}, "earlier release": {olderNode{f.b}}, "has stopped": nil} {
		f.others = func() []node { return others }
		var written bytes.Buffer
		file := f.collect(id)
		f.must(file.Write(&written))
		if len(file.Missing) != 1 || !strings.Contains(written.String(), want) {
			t.Errorf("want %q, got %q", want, written.String())
		}
	}
}

func TestErasure(t *testing.T) {
	number, _ := personal.Salt("s").Number(telephone.Country{}, "+4989123456")
	atOther := number
	atOther.Customer = "other"
	for name, c := range map[string]struct {
		subject   personal.Subject
		left      string
		erasesBob bool
	}{
		"number":          {number, "3", false},
		"one customer's":  {atOther, "1 1 3", false},
		"user":            {personal.Salt("s").User("acme", "", "bob"), "2", true},
		"entire customer": {personal.Subject{Kind: personal.Customer, Customer: "acme"}, "2", true},
	} {
		t.Run(name, func(t *testing.T) {
			f := newFixture(t)
			all, err := f.Start(t.Context(), Target{Carrier: "c"}, Filter{Servers: []netip.AddrPort{phone}}, time.Minute)
			f.must(err)
			bob := f.captureBob()
			f.see(f.a, invite("1", "bob", "%2B4989123456"))
			f.see(f.a, []byte("SIP/2.0 200 OK\r\ni: 1\r\n\r\n"))
			f.see(f.a, invite("2", "eve", "004989123456"))
			f.see(f.a, invite("3", "bob", "100"))
			f.a.attribute(t.Context(), f.a.find(all.ID))
			set := personal.NewSet(personal.NewErasure(c.subject, store.Scope{}, false, f.clock.Now().Add(time.Second)).Tombstone)
			for _, dryRun := range []bool{true, false} {
				f.hasCallIDs(all.ID, "1 1 2 3")
				_, err = f.a.Erase(set, dryRun)
				f.must(err)
			}
			f.hasCallIDs(all.ID, c.left)
			rest := f.a.find(bob)
			if erased := rest.Spec.Target.User+rest.Spec.Filter.User == "" && len(rest.messages) == 0 && rest.Erased > 0; erased != c.erasesBob {
				t.Errorf("bob's capture is erased: %t", erased)
			}
		})
	}
}

func TestErasureSparesNamesakes(t *testing.T) {
	f := newFixture(t)
	all, err := f.Start(t.Context(), Target{Carrier: "c"}, Filter{Servers: []netip.AddrPort{phone}}, time.Minute)
	f.must(err)
	f.see(f.a, invite("1", "bob", "100"))
	f.see(f.a, bytes.ReplaceAll(invite("2", "bob", "100"), []byte("@"), []byte("@bolt.")))
	f.see(f.a, invite("3", "eve", "100"))
	f.a.attribute(t.Context(), f.a.find(all.ID))
	erase := func(home store.CustomerID, names ...string) {
		erasure := personal.NewErasure(personal.Salt("s").User(home, "", names...), store.Scope{}, false, f.clock.Now().Add(time.Second))
		_, err := f.a.Erase(personal.NewSet(erasure.Tombstone), false)
		f.must(err)
	}
	erase("acme", "bob")
	f.hasCallIDs(all.ID, "2 3")
	erase("bolt", "bob@bolt.example.com", "bob")
	f.hasCallIDs(all.ID, "3")
}

func TestAnalyzersReadTheFile(t *testing.T) {
	tools.Need(t, tools.Tshark, tools.Sngrep)
	f := newFixture(t)
	id := f.captureBob()
	f.a.Message("TLS", phone, addr("192.0.2.1:5061"), invite("tls", "bob", "100"))
	f.a.Message("WSS", addr("192.0.2.1:443"), phone, invite("wss", "bob", "1000"))
	f.a.Message("TLS", addr("[2001:db8::1]:40000"), addr("[2001:db8::2]:5061"), invite("ipv6", "bob", "100"))
	f.a.Message("WS", addr("[2001:db8::1]:0"), addr("127.0.0.1:8080"), invite("proxied", "bob", "100"))
	f.a.Message("TCP", phone, here, invite("large", "bob", "100", "Subject: "+strings.Repeat("a", 65_300)))
	var file bytes.Buffer
	f.must(f.collect(id).Write(&file))
	name, rewritten := filepath.Join(t.TempDir(), "in.pcapng"), filepath.Join(t.TempDir(), "out.pcap")
	f.must(os.WriteFile(name, file.Bytes(), 0o600))
	reads := func(name, want string) {
		t.Helper()
		out, err := exec.CommandContext(t.Context(), "tshark", "-nr", name, "-o", "udp.check_checksum:TRUE", "-o", "ip.check_checksum:TRUE",
			"-Y", "udp.checksum.status == 1 && (ipv6 || ip.checksum.status == 1)", "-T", "fields", "-e", "sip.Call-ID").Output()
		if got := strings.Join(strings.Fields(string(out)), " "); err != nil || !strings.HasPrefix(got, want) {
			t.Errorf("tshark reads %q in %s, want %q: %v", got, name, want, err)
		}
	}
	reads(name, "tls wss ipv6 proxied large")
	f.must(exec.CommandContext(t.Context(), "sngrep", "-F", "-N", "-q", "-I", name, "-O", rewritten).Run())
	reads(rewritten, "tls wss ipv6 proxied")
}
