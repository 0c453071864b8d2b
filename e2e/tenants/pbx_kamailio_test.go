package tenants

import (
	"fmt"
	"net/netip"
	"strings"
	"testing"

	"github.com/conclave-voice/conclave/testenv"
	"github.com/conclave-voice/conclave/testenv/kamailio"
	"github.com/conclave-voice/conclave/testenv/loopback"
)

// kamailioPBX returns a PBX whose extensions are behind Kamailio, which uses the node at an address.
func (f *firm) kamailioPBX(node netip.AddrPort, transport string, registers bool) (*exchange, *kamailio.PBX) {
	x := f.exchange()
	x.sip = netip.AddrPortFrom(netip.MustParseAddr(f.host), uint16(loopback.Ports(f.T, 1)))
	c := kamailio.PBXConfig{Address: x.sip, Extensions: x.phone.Local(), Provider: node, Transport: transport, Block: x.block[1:]}
	if registers {
		c.User, c.Realm, c.Password = x.name, "conclave", password
	} else {
		x.edit("--pbx-address", x.sip.String()+";transport="+transport, fmt.Sprint("--pbx-trust-udp=", transport == "udp"))
	}
	k := kamailio.StartPBX(f.T, c)
	x.awaitKnown()
	f.await("the PBX has registered", func() bool {
		_, user := f.ask("", "GET /sip-users/"+x.name, "")
		return !registers || strings.Contains(user, `"phones":[`)
	})
	return x, k
}

func TestKamailioAsAPBX(t *testing.T) {
	t.Parallel()
	try := func(transport string, registers bool) func(*world) {
		return func(w *world) {
			f, out := w.firm(), w.outsider()
			f.price("incoming", "0.01")
			x, k := f.kamailioPBX(w.sip, transport, registers)
			for _, number := range []string{x.block + "00", x.block + "42", x.block + "99"} {
				x.isCalled(out, number)
				x.as(number).presents(out, number)
			}
			x.as(foreignNumber).isRefused(out.name, 403)
			if !strings.Contains(k.Log(), "the caller ID "+foreignNumber+" is not a number of this PBX") {
				w.Errorf("the PBX has had no warning:\n%s", k.Log())
			}
			f.pays(f.account, "0.93")
			f.awaitStory("PBX "+x.name, foreignNumber+" is not a number of this PBX")
			f.awaitStory("PBX "+x.name, x.block+"42 at "+f.host)
		}
	}
	run(t, map[string]func(*world){
		"registered": try("udp", true), "address over UDP": try("udp", false), "address over TCP": try("tcp", false),
	}, "--country", "DE")
}

func TestPBXCallsSurviveACrash(t *testing.T) {
	testenv.Long(t)
	t.Parallel()
	in := install(t, "a-1", "a-2", "a-3")
	doomed := netip.MustParseAddrPort(in.nodes["a-2"].SIP())
	var afterwards []func()
	for _, registers := range []bool{true, false} {
		f, out := in.firm(), in.outsider()
		x, _ := f.kamailioPBX(doomed, "udp", registers)
		x.edit("--pbx-channels", "2")
		outside, called := out.via(doomed).calls(x.block+"17", x.party)
		calling, callee := x.as(x.block+"18").calls(out.name, out)
		out.isRefused(x.block+"19", 486)
		before := []netip.AddrPort{outside.Remote(), called.Remote(), calling.Remote(), callee.Remote()}
		afterwards = append(afterwards, func() {
			in.await("all legs have moved", func() bool {
				return outside.Remote() != before[0] && called.Remote() != before[1] && calling.Remote() != before[2] && callee.Remote() != before[3]
			})
			in.talk(called, outside)
			in.talk(calling, callee)
			out.isRefused(x.block+"19", 486)
			in.hangUp(called)
			in.hangUp(calling)
			in.ended(outside, callee)
			f.pays(f.account, "0.30")
			x.isCalled(out, x.block+"19")
		})
	}
	in.nodes["a-2"].Kill9()
	for _, check := range afterwards {
		check()
	}

	t.Log("a PBX needs no database")
	f, out := in.firm(), in.outsider()
	x := f.pbx()
	in.must(in.database.Kill())
	x.isCalled(out, x.block+"20")
	x.as(x.block+"21").presents(out, x.block+"21")
	x.as(foreignNumber).isRefused(out.name, 403)
}
