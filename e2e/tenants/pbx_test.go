package tenants

import (
	"errors"
	"fmt"
	"net"
	"net/netip"
	"slices"
	"strings"
	"testing"
	"time"

	v1 "github.com/conclave-voice/conclave/api/v1"
	"github.com/conclave-voice/conclave/testenv"
	"github.com/conclave-voice/conclave/testenv/caller"
	"github.com/conclave-voice/conclave/testenv/fax"
)

func TestPBXTrunks(t *testing.T) {
	testenv.Long(t)
	t.Parallel()
	run(t, map[string]func(*world){
		"caller IDs": screenCallerIDs, "second address": trySecondAddress, "fallback": fallBackFromPBX, "channels": limitChannels,
		"emergency": callEmergencyFromPBX, "fax": faxWithPBX, "transfer": transferFromPBX, "two customers": keepPBXsApart,
		"forged datagram": challengeDatagrams, "carriers": keepPBXsFromCarriers, "bulk registration": registerInBulk,
		"transfer inside": transferInsidePBX, "domain": usePBXInDomain, "neighbours over TCP": tellPBXFromNeighbours,
		"trusted network": registerFromTrustedNetwork,
	}, "--country", "DE")
}

const foreignNumber = "+4930901820"

// exchange is a customer's PBX with a block of 100 numbers.
type exchange struct {
	*party
	block string // the numbers without their last two digits
}

// exchange returns a PBX that has neither an address nor a registration.
func (f *firm) exchange() *exchange {
	p := &party{world: new(*f.world), name: strings.ToLower(f.name) + "pbx" + unique(), phone: f.openPhone(f.host)}
	p.line = p.phone.Gateway(caller.Account{Server: f.sip, User: p.name, Tone: phoneTone})
	x := &exchange{p, "+49895" + unique()}
	f.send("", "PUT /sip-users/"+x.name, `{"account":%q,"password":%q,"pbx":true}`, f.account, password)
	f.command("numbers", "add", x.block+" 00-99", "--forward", "sip:"+x.name+"@conclave", "--account", f.account)
	f.outsider() // its new route clears the cache in which the node looks for the main number
	return x
}

// pbx returns one that is known by its address.
func (f *firm) pbx() *exchange {
	x := f.exchange()
	x.useAddress()
	return x
}

func (x *exchange) useAddress() {
	x.edit("--pbx-address", x.phone.Local().String(), "--pbx-trust-udp")
	x.awaitKnown()
}

func (x *exchange) edit(flags ...string) {
	x.command(append([]string{"users", "edit", x.name}, flags...)...)
}

// awaitKnown waits until the node's replica has the address.
func (x *exchange) awaitKnown() {
	x.await("the node knows the PBX", func() bool {
		_, err := x.phone.Call(x.ctx, caller.Dial{To: x.sip, Number: "nobody"})
		refused, is := errors.AsType[*caller.Refused](err)
		return is && refused.Status == 404
	})
}

// as returns the PBX with a From and further headers.
func (x *exchange) as(from string, headers ...string) *party {
	p := *x.party
	p.from, p.headers = from, headers
	return &p
}

// via returns the party as a caller at another node.
func (p party) via(node netip.AddrPort) *party {
	p.world = new(*p.world)
	p.sip = node
	return &p
}

func (w *world) talk(inside, outside *caller.Call) {
	w.Helper()
	w.must(errors.Join(inside.AwaitTone(w.ctx, outsideTone, 200*time.Millisecond), outside.AwaitTone(w.ctx, phoneTone, 200*time.Millisecond)))
}

func (x *exchange) isCalled(by *party, number string) (invite string) {
	x.Helper()
	near, far := by.calls(number, x.party)
	x.talk(far, near)
	invite = far.Invite()
	if !strings.HasPrefix(invite, "INVITE sip:"+number+"@") || !strings.Contains(invite, "To: <sip:"+number+"@") ||
		far.Peer() != by.name || strings.Contains(invite, "Diversion") {
		x.Errorf("for %s the PBX gets:\n%s", number, invite)
	}
	x.hangUp(near)
	x.ended(far)
	return invite
}

func (p *party) presents(to *party, want string) (invite string) {
	p.Helper()
	near, far := p.calls(to.name, to)
	p.talk(near, far)
	if far.Peer() != want || strings.Contains(far.Invite(), foreignNumber[3:]) {
		p.Errorf("from %s with %q, want %s:\n%s", p.from, p.headers, want, far.Invite())
	}
	p.hangUp(near)
	p.ended(far)
	return far.Invite()
}

// awaitStory waits until `calls show` says two things of one of the firm's calls.
func (f *firm) awaitStory(party, detail string) {
	f.Helper()
	f.await("a call shows "+detail, func() bool {
		return slices.ContainsFunc(list[v1.Call](f.world, f.token, "/calls"), func(c v1.Call) bool {
			_, trace := f.ask(f.token, "GET /calls/"+c.ID, "")
			return strings.Contains(trace, detail) && strings.Contains(f.command("calls", "show", c.ID), party)
		})
	})
}

func screenCallerIDs(w *world) {
	f, out := w.firm(), w.outsider()
	x, ann := f.pbx(), f.user()
	main, own := x.block+"00", x.block+"42"
	header := func(name, number string) string { return name + ": <sip:" + number + "@pbx.example>" }
	for _, from := range []string{own[1:], "00" + own[1:], "0" + own[3:], own[3:]} {
		x.as(from).presents(out, own)
	}
	for _, name := range []string{"P-Asserted-Identity", "P-Preferred-Identity", "Remote-Party-ID"} {
		x.as(main, header(name, own)).presents(out, own)
		x.as(own, header(name, foreignNumber)).isRefused(out.name, 403)
	}
	x.as(own, header("P-Asserted-Identity", main)).presents(out, own)
	x.as("101").presents(out, main)
	if said := w.command("routes", "show", out.name, "--user", x.name); !strings.Contains(said, main) {
		w.Errorf("the explanation lacks the main number:\n%s", said)
	}
	x.as(foreignNumber, header("Diversion", own)).presents(out, own)
	x.as(foreignNumber, header("Diversion", foreignNumber)).presents(out, main)
	private := x.as("anonymous", "P-Asserted-Identity: <tel:"+own+">", "Privacy: id").presents(out, "anonymous")
	if !strings.Contains(private, "Privacy: id") {
		w.Errorf("a private call arrives as:\n%s", private)
	}
	x.as(f.numberOf(ann.name)).isRefused(out.name, 403)
	x.isRefused("*72"+out.name[3:], 403)
	if _, far := x.as(own).calls(ann.name, ann); far.Peer() != own {
		w.Errorf("a colleague sees %s", far.Peer())
	}
	if _, far := ann.calls(x.name, x.party); far.Called() != main {
		w.Errorf("a call to the PBX's name goes to %s", far.Called())
	}
}

// rejects makes the PBX refuse its next call.
func (x *exchange) rejects(status int) func() error {
	return func() error {
		c, err := x.line.Ringing(x.ctx)
		if err != nil {
			return err
		}
		return c.Reject(x.ctx, status)
	}
}

// silentAddress returns one that takes datagrams, and never responds.
func (f *firm) silentAddress() string {
	socket, err := net.ListenPacket("udp", f.host+":0")
	f.must(err)
	f.Cleanup(func() { f.must(socket.Close()) })
	return socket.LocalAddr().String()
}

func trySecondAddress(w *world) {
	f, out := w.firm(), w.outsider()
	x, spare := f.pbx(), f.exchange()
	x.edit("--pbx-second-address", spare.phone.Local().String())
	w.during(x.rejects(503), func() { spare.isCalled(out, x.block+"01") })
	w.during(x.rejects(486), func() { out.isRefused(x.block+"02", 486) })
	x.edit("--pbx-address", f.silentAddress())
	spare.isCalled(out, x.block+"03")
	spare.as(x.block+"04").presents(out, x.block+"04")
}

func fallBackFromPBX(w *world) {
	f, out, mobile := w.firm(), w.outsider(), w.outsider()
	x := f.exchange()
	number := x.block + "10"
	fallsBack := func() {
		near, _ := out.calls(number, mobile)
		w.hangUp(near)
	}
	w.send(f.token, "PATCH /customers/"+f.id+"/office", `{"voiceMail":true}`)
	out.isRefused(number, 480)
	w.send(f.token, "PATCH /sip-users/"+x.name, `{"pbxFallback":%q}`, "0"+mobile.name[3:])
	fallsBack()
	x.useAddress()
	for _, status := range []int{486, 404, 480, 603} {
		w.during(x.rejects(status), func() { out.isRefused(number, status) })
	}
	w.during(x.rejects(403), func() { out.isRefused(number, 603) })
	w.during(x.rejects(500), fallsBack)
	x.edit("--pbx-address", f.silentAddress())
	fallsBack()
	x.edit("--pbx-fallback", x.block+"11") // a loop
	x.useAddress()
	w.during(func() error { return errors.Join(x.rejects(503)(), x.rejects(503)()) }, func() { out.isRefused(number, 480) })
	f.pays(f.account, "0.90")
}

func limitChannels(w *world) {
	f, out := w.firm(), w.outsider()
	x := f.pbx()
	x.edit("--pbx-channels", "2", "--pbx-fallback", out.name)
	first, _ := out.calls(x.block+"01", x.party)
	second, _ := x.calls(out.name, out)
	out.isRefused(x.block+"02", 486)
	x.isRefused(out.name, 486)
	for _, edit := range []string{`{"pbxChannels":3}`, `{"pbx":false}`, `{"pbxSecondAddress":"127.250.0.1"}`, `{"pbxTrustUdp":false}`} {
		w.forbids(f.token, "PATCH /sip-users/"+x.name, "%s", edit)
	}
	w.hangUp(first)
	w.hangUp(second)
	f.pays(f.account, "0.30")
	x.isCalled(out, x.block+"02")
}

func callEmergencyFromPBX(w *world) {
	f, out := w.firm(), w.outsider()
	x, desk := f.exchange(), f.user()
	service, sos := w.emergencyService()
	own := x.block + "42"
	f.locate("--number", own)
	w.command("emergency", "front-desk", f.name, desk.name)
	x.edit("--pbx-channels", "1", "--calls-out=false")
	x.useAddress()
	x.edit("--pbx-trust-udp=false")
	out.calls(x.block+"01", x.party)
	if _, far := x.as(own, "Privacy: id").calls(sos, service); far.Peer() != own {
		w.Errorf("the service gets:\n%s", far.Invite())
	}
	w.await("the front desk knows", func() bool { return len(desk.line.Messages()) > 0 })
	if text := desk.line.Messages()[0].Text; !strings.Contains(text, "Weinhof") {
		w.Errorf("the front desk reads %q", text)
	}
	for range 11 { // more than a phone may make
		if _, far := x.as(foreignNumber).calls(sos, service); far.Peer() != x.block+"00" {
			w.Errorf("for a foreign caller ID the service gets %s", far.Peer())
		}
	}
	if invite := x.isCalled(service, own); !strings.Contains(invite, "psap-callback") {
		w.Errorf("the callback is:\n%s", invite)
	}
}

func faxWithPBX(w *world) {
	f, out := w.firm(), w.outsider()
	x := f.exchange()
	for _, p := range []*party{x.party, out} {
		phone, err := caller.Open(caller.Options{Address: p.phone.Local().Addr(), Habits: caller.Habits{T38: true}})
		w.must(err)
		w.Cleanup(func() { w.must(phone.Close()) })
		p.phone, p.line = phone, phone.Gateway(caller.Account{Server: w.sip, User: p.name, Apart: true})
	}
	x.useAddress()
	var from, to *caller.Call
	w.during(func() (err error) { from, err = out.line.Call(w.ctx, x.block+"99"); return err }, func() { to = x.answer() })
	w.must(to.OfferFax(w.ctx, true))
	w.must(fax.Send(w.T, from, to))
}

func transferFromPBX(w *world) {
	f, out, target := w.firm(), w.outsider(), w.outsider()
	x := f.pbx()
	near, far := out.calls(x.block+"01", x.party)
	far = w.transfers(far, x.block+"02", x.party)
	if far.Called() != x.block+"02" {
		w.Errorf("the transfer goes to %s", far.Called())
	}
	w.talk(far, near)
	far = w.transfers(far, target.name, target)
	if far.Peer() != out.name {
		w.Errorf("the target sees %s", far.Peer())
	}
	w.must(far.AwaitTone(w.ctx, outsideTone, 200*time.Millisecond))
	w.hangUp(near)
	f.pays(f.account, "0.30")
}

func transferInsidePBX(w *world) {
	f, out := w.firm(), w.outsider()
	x, extension := f.pbx(), f.exchange()
	x.edit("--pbx-channels", "1")
	near, far := out.calls(x.block+"01", x.party)
	inside, _ := x.via(extension.phone.Local()).calls("102", extension.party)
	var next *caller.Call
	w.during(func() error { return far.TransferTo(w.ctx, inside) }, func() { next = x.answer() })
	if !strings.Contains(next.Invite(), "Replaces: "+inside.ID()) {
		w.Errorf("the PBX gets:\n%s", next.Invite())
	}
	w.talk(next, near)
	w.talk(x.as("103", "Replaces: "+next.Replaces()).dial("any"), near)
	w.ended(next)
}

func usePBXInDomain(w *world) {
	f, out := w.firm(), w.outsider()
	x, domain := f.pbx(), strings.ToLower(f.name)+".example.com"
	w.send("", "PATCH /customers/"+f.id, `{"domain":%q}`, domain)
	w.send("", "PATCH /sip-users/"+x.name, `{"username":"trunk@%s","password":%q}`, domain, password)
	x.awaitKnown()
	x.isCalled(out, x.block+"21")
	x.as(x.block+"22").presents(out, x.block+"22")
	w.command("users", "edit", "trunk@"+domain, "--pbx-trust-udp=false")
	x.line = x.phone.Gateway(caller.Account{Server: w.sip, User: "trunk", Password: password, Tone: phoneTone})
	x.as(x.block+"23").presents(out, x.block+"23")
}

func (x *exchange) cannotHave(field, address, because string) {
	x.Helper()
	if status, text := x.ask("", "PATCH /sip-users/"+x.name, `{%q:%q}`, field, address); status/100 != 4 || !strings.Contains(text, because) {
		x.Errorf("%s %s: %d %s", field, address, status, text)
	}
}

func keepPBXsApart(w *world) {
	a, b, out := w.firm(), w.firm(), w.outsider()
	x, y := a.pbx(), b.pbx()
	y.cannotHave("pbxSecondAddress", a.host+":5080;transport=tcp", x.name)
	x.as(y.block+"01").isRefused(out.name, 403)
	x.cannotHave("account", b.account, "remove its addresses")
	x.isRefused(y.name, 404)
	b.host = a.host // behind the same NAT
	near, _ := b.user().calls(out.name, out)
	w.hangUp(near)
	a.pays(a.account, "0")
	near, far := x.as(x.block+"07").calls(y.block+"08", y.party)
	if far.Peer() != x.block+"07" || far.Called() != y.block+"08" || strings.Contains(far.Invite(), x.name) {
		w.Errorf("the other customer gets:\n%s", far.Invite())
	}
	w.hangUp(near)
	b.pays(b.account, "0.30")
	w.send("", "DELETE /sip-users/"+x.name, "")
	x.isRefused(out.name, 401)
	y.edit("--pbx-second-address", x.phone.Local().String())
}

func tellPBXFromNeighbours(w *world) {
	a, b, out := w.firm(), w.firm(), w.outsider()
	x := a.exchange()
	x.phone = x.openTCP(a.host)
	x.edit("--pbx-address", a.host+";transport=tcp")
	x.awaitKnown()
	w.send("", "PUT /sip-users/4711", `{"account":%q,"password":%q}`, b.account, password)
	b.host = a.host
	ann := b.user()
	ann.phone = w.openTCP(a.host)
	for _, from := range []string{ann.name, "anonymous"} {
		ann.from = from
		ann.presents(out, "anonymous")
	}
	x.as("4711").presents(out, x.block+"00")
	a.pays(a.account, "0.30")
	b.pays(b.account, "0.60")
}

func (w *world) openTCP(host string) *caller.Phone {
	from := net.Dialer{LocalAddr: &net.TCPAddr{IP: net.ParseIP(host)}}
	p, err := caller.Open(caller.Options{
		Address: netip.MustParseAddr(host), Tones: []int{outsideTone, phoneTone}, Transport: caller.TCP, Dial: from.DialContext,
	})
	w.must(err)
	w.Cleanup(func() { w.must(p.Close()) })
	return p
}

func challengeDatagrams(w *world) {
	f, out := w.firm(), w.outsider()
	x := f.pbx()
	x.edit("--pbx-trust-udp=false")
	x.isRefused(out.name, 401)
	if res, err := x.line.Send(w.ctx, "OPTIONS", x.name, ""); err != nil || res.StatusCode != 200 {
		w.Errorf("a keep-alive gets %v, %v", res, err)
	}
	x.line = x.phone.Gateway(caller.Account{Server: w.sip, User: x.name, Password: password, Tone: phoneTone})
	x.as(x.block+"05").presents(out, x.block+"05")
	f.pays(f.account, "0.30")
}

func keepPBXsFromCarriers(w *world) {
	f, out := w.firm(), w.outsider()
	x := f.pbx()
	x.cannotHave("pbxAddress", out.phone.Local().String(), out.carrier())
	x.cannotHave("pbxAddress", trustedHost, "call rule 10")
	w.command("rules", "add", "trust", "--position", "5", "--source", f.host+"/32")
	x.isRefused(out.name, 403)
	x.as(foreignNumber).isRefused(f.hotline(), 403)
	f.pays(f.account, "0")
	w.command("rules", "add", "digest", "--position", "4", "--source", f.host+"/32")
	x.as(foreignNumber).isRefused(f.hotline(), 403)
	x.presents(out, x.block+"00")
	w.command("rules", "add", "refuse", "--position", "3", "--source", f.host+"/32")
	x.isRefused(out.name, 403)
}

func registerFromTrustedNetwork(w *world) {
	f := w.firm()
	x := f.exchange()
	x.line = x.phone.Gateway(caller.Account{Server: w.sip, User: x.name, Password: password, Tone: phoneTone})
	gets := func(status int) func() bool {
		return func() bool {
			res, err := x.line.Send(w.ctx, "REGISTER", x.name, "", fmt.Sprintf("Contact: <sip:%s>", x.phone.Local()))
			return err == nil && res.StatusCode == status
		}
	}
	w.command("rules", "add", "trust", "--position", "7", "--source", f.host+"/32", "--called", "+49*")
	w.await("the PBX is refused", gets(403))
	f.user() // a phone still registers there
	if said := w.command("users", "show", x.name); !strings.Contains(said, "digest rule") {
		w.Errorf("the user's page lacks the fix:\n%s", said)
	}
	w.command("rules", "add", "digest", "--position", "6", "--source", f.host+"/32")
	w.await("the PBX registers", gets(200))
	x.as(foreignNumber).isRefused(f.hotline(), 403)
}

func registerInBulk(w *world) {
	f, out := w.firm(), w.outsider()
	x := f.exchange()
	x.line = x.phone.Gateway(caller.Account{Server: w.sip, User: x.name, Password: password, Tone: phoneTone})
	register := func(p *party, want int) {
		contact := fmt.Sprintf("Contact: <sip:%s;bnc;line=7>", p.phone.Local())
		res, err := p.line.Send(w.ctx, "REGISTER", p.name, "", "Require: gin", "Proxy-Require: gin", contact)
		if err != nil || res.StatusCode != want {
			w.Fatalf("the REGISTER of %s gets %v, %v", p.name, res, err)
		}
	}
	register(f.user(), 420)
	register(x.party, 200)
	if invite := x.isCalled(out, x.block+"33"); !strings.Contains(invite, x.phone.Local().String()+";line=7 SIP/2.0") {
		w.Errorf("the PBX gets:\n%s", invite)
	}
}
