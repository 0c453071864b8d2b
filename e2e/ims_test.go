package e2e

import (
	"cmp"
	"context"
	"crypto/rand"
	"fmt"
	"net"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/conclave-voice/conclave/api/client"
	"github.com/conclave-voice/conclave/api/v1"
	"github.com/conclave-voice/conclave/testenv"
	"github.com/conclave-voice/conclave/testenv/baresip"
	"github.com/conclave-voice/conclave/testenv/kamailio"
	"github.com/conclave-voice/conclave/testenv/node"
	"github.com/conclave-voice/conclave/testenv/tone"
)

const annInIMS, bobInIMS, beyondIMS = "+498912345601", "+498912345602", "+493012345678"

// startApplicationServer starts a node without carriers that serves ann and bob, each with an account, for an S-CSCF at 127.0.0.1.
func startApplicationServer(t *testing.T, ctx context.Context, more ...string) *node.Node {
	n := startRunWith(t, ctx, node.Options{Flags: append(flags{"--ims-peers", "127.0.0.1"}, more...)})
	furnishIMS(t, ctx, n)
	return n
}

func furnishIMS(t *testing.T, ctx context.Context, n *node.Node) {
	command(t, ctx, n, "tariffs", "set-rate", "Standard", "0.05", "--service", "outgoing", "--first", "60", "--next", "60")
	command(t, ctx, n, "tariffs", "set-rate", "Standard", "0.02", "--service", "incoming", "--first", "60", "--next", "60")
	for user, number := range map[string]string{"ann": annInIMS, "bob": bobInIMS} {
		command(t, ctx, n, "accounts", "add", user, "--customer", "Acme", "--tariff", "Standard", "--balance", "10.00")
		command(t, ctx, n, "accounts", "edit", user, "--calls-to", "49")
		addUser(t, ctx, n, user, user)
		command(t, ctx, n, "numbers", "add", number, "--forward", "sip:"+user+"@conclave", "--account", user)
	}
	command(t, ctx, n, "users", "edit", "bob", "--number", bobInIMS, "--extension", "102")
}

// awaitCharges waits until an account has exactly these charged usage records, each written as "service amount", in any order.
func awaitCharges(t *testing.T, ctx context.Context, n *node.Node, account string, want ...string) {
	t.Helper()
	slices.Sort(want)
	await(t, ctx, fmt.Sprint("the charges of ", account, " are ", want), func() (got []string, ok bool) {
		for x, err := range client.List[v1.XDR](ctx, apiOf(t, n), "/xdrs", map[string][]string{"account": {account}}) {
			must(t, err)
			if x.Amount != 0 {
				got = append(got, fmt.Sprint(x.Service, " ", x.Amount))
			}
		}
		slices.Sort(got)
		return got, slices.Equal(got, want)
	})
}

// Kamailio, as the S-CSCF, rejects a returning INVITE unless its Route and its charging vector are unchanged.
func TestIMSApplicationServer(t *testing.T) {
	testenv.Long(t)
	t.Parallel()
	ctx := within(t, 5*time.Minute)
	n := startApplicationServer(t, ctx)
	var subscribers []kamailio.Subscriber
	start := func(nth int, name, number string, served bool) *baresip.Phone {
		p := baresip.Start(t, baresip.Options{Name: name, Tone: tone.Caller(nth)})
		subscribers = append(subscribers, kamailio.Subscriber{Name: name, Number: number, Contact: "sip:" + name + "@" + p.Address(),
			Originating: served, Terminating: served})
		return p
	}
	ann, bob, carl := start(0, "ann", annInIMS, true), start(1, "bob", bobInIMS, true), start(2, "carl", beyondIMS, false)
	core := kamailio.StartSCSCF(t, n.SIP(), subscribers...)
	tones := map[*baresip.Phone]int{ann: 0, bob: 1, carl: 2}
	hangUp := func(first, second *baresip.Phone) {
		t.Helper()
		must(t, first.Hangup(ctx))
		for _, p := range []*baresip.Phone{first, second} {
			_, err := p.Closed(ctx)
			must(t, err)
		}
	}
	converse := func(caller *baresip.Phone, dialled string, callee *baresip.Phone, returned ...string) {
		t.Helper()
		seen := len(core.Log())
		must(t, caller.Dial(ctx, dialled, core.Address))
		if call, err := callee.Await(ctx, baresip.Incoming); err != nil || !strings.HasPrefix(call.Peer, "sip:"+caller.Name()+"@") {
			t.Fatalf("the callee is shown %q, %v", call.Peer, err)
		}
		must(t, callee.Accept(ctx))
		must(t, caller.Answered(ctx))
		talk(t, ctx, caller, tones[caller], callee, tones[callee])
		for _, want := range returned {
			if log := core.Log()[seen:]; !strings.Contains(log, "returned "+want) {
				t.Errorf("no INVITE has returned %s:\n%s", want, log)
			}
		}
	}
	uri := func(number string) string { return "sip:" + number + "@" + kamailio.IMSDomain + ";user=phone" }
	origForAnn := "orig for <" + uri(annInIMS) + ">;sescase=orig;regstate=reg to "
	termForBob := "term for <tel:" + bobInIMS + ">;sescase=term;regstate=reg to "

	t.Log("originating: the served user's account pays, and the Request-URI stays")
	converse(ann, beyondIMS, carl, origForAnn+"sip:"+beyondIMS+"@"+core.Address)
	hangUp(carl, ann)
	awaitCharges(t, ctx, n, "ann", "outgoing 0.05")

	t.Log("terminating")
	converse(carl, bobInIMS, bob, termForBob+"tel:"+bobInIMS+" asserting <tel:"+beyondIMS+"> diverted by <null>")
	hangUp(carl, bob)
	awaitCharges(t, ctx, n, "bob", "incoming 0.02")

	t.Log("an extension: both cases, and each user pays once")
	converse(ann, "102", bob, origForAnn+uri(bobInIMS), termForBob+"tel:"+bobInIMS+" asserting <tel:"+annInIMS+">")
	hangUp(bob, ann)
	awaitCharges(t, ctx, n, "ann", "outgoing 0.05", "outgoing 0.05")
	awaitCharges(t, ctx, n, "bob", "incoming 0.02", "incoming 0.02")

	t.Log("a caller who gives up cancels the returning leg")
	must(t, carl.Dial(ctx, bobInIMS, core.Address))
	rings(t, ctx, bob)
	hangUp(carl, bob)

	t.Log("the served user's settings apply")
	command(t, ctx, n, "users", "forwarding", "bob", "--do-not-disturb")
	if err := carl.Call(ctx, bobInIMS, core.Address); err == nil || !strings.Contains(err.Error(), "486") {
		t.Errorf("a call during do not disturb: %v", err)
	}
	// A forwarding can be set only to a number with a route. This carrier never answers.
	command(t, ctx, n, "carriers", "set", "Silent", openSIPSocket(t, ctx, "127.0.0.1").LocalAddr().String())
	command(t, ctx, n, "routes", "add", "Silent", "--number", "49")
	command(t, ctx, n, "users", "forwarding", "bob", "--busy", beyondIMS)
	converse(ann, bobInIMS, carl, termForBob+"tel:"+beyondIMS+" asserting <tel:"+annInIMS+"> diverted by <tel:"+bobInIMS+">;reason=user-busy")
	hangUp(ann, carl)
	awaitCharges(t, ctx, n, "ann", "outgoing 0.05", "outgoing 0.05", "outgoing 0.05")
	awaitCharges(t, ctx, n, "bob", "incoming 0.02", "incoming 0.02", "incoming 0.02", "outgoing 0.05")
}

// The dial verb of a served number's application returns by the Route too.
func TestIMSServesAnApplication(t *testing.T) {
	testenv.Long(t)
	t.Parallel()
	ctx := within(t, 3*time.Minute)
	const screened = "+498912345603"
	n := startApplicationServer(t, ctx, localAppFlags(t)...)
	p := startProgram(t, ctx, map[string]string{"/": `[{"verb":"dial","callerId":"` + screened + `",
		"target":[{"type":"phone","number":"` + screened + `"}]}]`})
	routeToApp(t, ctx, n, "bob", screened, "--url", p.http("/"))
	caller, callee := phone(t, 0, baresip.Options{}), phone(t, 1, baresip.Options{})
	core := kamailio.StartSCSCF(t, n.SIP(),
		kamailio.Subscriber{Name: callee.Name(), Number: screened, Contact: "sip:" + callee.Name() + "@" + callee.Address(), Terminating: true})
	must(t, caller.Dial(ctx, screened, core.Address))
	picksUp(t, ctx, caller, 1, callee)
	if log := core.Log(); !strings.Contains(log, "diverted by <tel:"+screened+">") {
		t.Errorf("callerId has hidden the diversion:\n%s", log)
	}
	awaitCharges(t, ctx, n, "bob", "incoming 0.02", "outgoing 0.05")
}

// Ann makes a call and Bob gets one, both at an edge that is then killed.
func TestIMSCallsOutliveTheirEdge(t *testing.T) {
	testenv.Long(t)
	t.Parallel()
	node.Several(t)
	ctx := within(t, 2*time.Minute)
	c := startClusterWith(t, ctx, flags{"--ims-peers", "127.0.0.1"}, []string{"inside1", "edge1", "edge2"})
	inside, edge := c.nodes["inside1"], c.nodes["edge1"]
	furnishIMS(t, ctx, edge)
	var subscribers []kamailio.Subscriber
	start := func(nth int, name, number string, served bool) *baresip.Phone {
		p := baresip.Start(t, baresip.Options{Name: name, Tone: tone.Caller(nth), Answers: true})
		subscribers = append(subscribers, kamailio.Subscriber{Name: name, Number: number, Contact: "sip:" + name + "@" + p.Address(),
			Originating: served, Terminating: served})
		return p
	}
	ann, bob := start(0, "ann", annInIMS, true), start(1, "bob", bobInIMS, true)
	carl, dora := start(2, "carl", beyondIMS, false), start(3, "dora", "+493012345679", false)
	core := kamailio.StartSCSCF(t, edge.SIP(), subscribers...)
	must(t, ann.Call(ctx, beyondIMS, core.Address))
	must(t, dora.Call(ctx, bobInIMS, core.Address))
	allTalk := func() {
		inConference(t, ctx, inside, 4)
		talk(t, ctx, ann, 0, carl, 2)
		talk(t, ctx, dora, 3, bob, 1)
	}
	allTalk()
	if log := core.Log(); !strings.Contains(log, "returned orig") || !strings.Contains(log, "returned term") {
		t.Errorf("not both cases have returned:\n%s", log)
	}

	edge.Kill9()
	allTalk()
	for leaves, stays := range map[*baresip.Phone]*baresip.Phone{carl: ann, dora: bob} {
		must(t, leaves.Hangup(ctx))
		closedByNode(t, ctx, stays)
	}
	noCalls(t, ctx, inside)
	awaitCharges(t, ctx, inside, "ann", "outgoing 0.05")
	awaitCharges(t, ctx, inside, "bob", "incoming 0.02")
}

// sipSocket is a UDP socket of a test that writes its SIP messages itself.
type sipSocket struct {
	*testing.T
	net.PacketConn
}

func openSIPSocket(t *testing.T, ctx context.Context, host string) sipSocket {
	conn, err := net.ListenPacket("udp", host+":0")
	must(t, err)
	t.Cleanup(func() { _ = conn.Close() })
	deadline, _ := ctx.Deadline()
	must(t, conn.SetDeadline(deadline))
	return sipSocket{t, conn}
}

// invite returns the status line of the final response to an INVITE, or the INVITE that the node sends to this socket instead.
func (s sipSocket) invite(n *node.Node, number, headers string) string {
	s.Helper()
	const offer = "v=0\r\no=- 1 1 IN IP4 %[1]s\r\ns=-\r\nc=IN IP4 %[1]s\r\nt=0 0\r\nm=audio %[2]d RTP/AVP 0\r\n"
	own, id := s.LocalAddr().(*net.UDPAddr), rand.Text()
	body := fmt.Sprintf(offer, own.IP, own.Port)
	to, err := net.ResolveUDPAddr("udp", n.SIP())
	must(s.T, err)
	_, err = s.WriteTo(fmt.Appendf(nil, "INVITE tel:%[1]s SIP/2.0\r\nVia: SIP/2.0/UDP %[2]s;branch=z9hG4bK%[3]s\r\nMax-Forwards: 70\r\n"+
		"From: <sip:someone@ims.example>;tag=1\r\nTo: <tel:%[1]s>\r\nCall-ID: %[3]s\r\nCSeq: 1 INVITE\r\nContact: <sip:%[2]s>\r\n%[4]s"+
		"Content-Type: application/sdp\r\nContent-Length: %[5]d\r\n\r\n%[6]s", number, own, id, headers, len(body), body), to)
	must(s.T, err)
	for buffer := make([]byte, 1<<16); ; {
		size, _, err := s.ReadFrom(buffer)
		must(s.T, err)
		switch m := string(buffer[:size]); {
		case strings.HasPrefix(m, "INVITE "):
			return m
		case strings.Contains(m, id) && strings.HasPrefix(m, "SIP/2.0 ") && m[8] != '1':
			return m[8:11]
		}
	}
}

func TestIMSRouteIsNoFreeWayOut(t *testing.T) {
	t.Parallel()
	ctx := within(t, 2*time.Minute)
	n := startApplicationServer(t, ctx, "--country", "DE")
	core, carrier := openSIPSocket(t, ctx, "127.0.0.1"), openSIPSocket(t, ctx, "127.0.0.2") // a call rule trusts both
	back, asAnn := fmt.Sprintf("<sip:odi-%%41b@%s;lr;Key=Value>", core.LocalAddr()), "<tel:"+annInIMS+">;sescase=orig"
	headers := func(served, route string) string {
		return fmt.Sprintf("Route: <sip:%s;lr>\r\nRoute: %s\r\nP-Served-User: %s\r\nP-Charging-Vector: icid-value=7\r\n", n.SIP(), route, served)
	}
	disguised := fmt.Sprintf("<sip:127.0.0.1:%d;lr;maddr=127.0.0.2>", carrier.LocalAddr().(*net.UDPAddr).Port)
	for name, c := range map[string]struct{ number, served, route, want string }{
		"a Route to another host":  {route: fmt.Sprintf("<sip:%s;lr>", carrier.LocalAddr()), want: "403"},
		"a Route with maddr":       {route: disguised, want: "403"},
		"a strict route":           {route: fmt.Sprintf("<sip:%s>", core.LocalAddr()), want: "400"},
		"a huge Route":             {route: strings.Replace(back, "odi", strings.Repeat("x", 4100), 1), want: "513"},
		"an unknown user":          {served: "<sip:nobody@ims.example>;sescase=orig", want: "404"},
		"two users":                {served: asAnn + ", " + asAnn, want: "400"},
		"no session case":          {served: "<tel:" + annInIMS + ">;orig-cdiv", want: "403"},
		"a number it may not call": {number: "+33123456789", want: "403"},
	} {
		if got := core.invite(n, cmp.Or(c.number, beyondIMS), headers(cmp.Or(c.served, asAnn), cmp.Or(c.route, back))); got != c.want {
			t.Errorf("%s: %s, want %s", name, got, c.want)
		}
	}
	if got := carrier.invite(n, beyondIMS, headers(asAnn, back)); got != "404" {
		t.Errorf("a source that is not an IMS peer: %s, want 404 as without the headers", got)
	}
	command(t, ctx, n, "accounts", "edit", "bob", "--blocked")
	if got := core.invite(n, beyondIMS, headers("<sip:bob@ims.example>;sescase=orig", back)); got != "403" {
		t.Errorf("a blocked account: %s", got)
	}
	command(t, ctx, n, "rules", "add", "digest", "--position", "1", "--called", "+4940*")
	if got := core.invite(n, "+494012345678", headers(asAnn, back)); got != "401" && got != "407" {
		t.Errorf("a call for which the rules ask for a password: %s", got)
	}

	national := "0" + strings.TrimPrefix(beyondIMS, "+49") + ";phone-context=ims.example"
	got := core.invite(n, national, headers("<sip:ann@ims.example>;sescase=orig", back))
	target := "INVITE sip:" + beyondIMS + "@ims.example;user=phone SIP/2.0"
	for _, want := range []string{target, "Route: " + back, "P-Charging-Vector: icid-value=7", "Max-Forwards: 69"} {
		if !strings.Contains(got, want+"\r\n") || strings.Count(got, "Route:") != 1 {
			t.Errorf("the returning INVITE lacks %q, or has another Route:\n%s", want, got)
		}
	}
}

func TestIMSServesAUserInItsDomain(t *testing.T) {
	t.Parallel()
	ctx := within(t, 2*time.Minute)
	n := startApplicationServer(t, ctx)
	command(t, ctx, n, "customers", "add", "Bolt")
	command(t, ctx, n, "customers", "edit", "Bolt", "--domain", "bolt.example.com")
	command(t, ctx, n, "accounts", "add", "bolt", "--customer", "Bolt", "--tariff", "Standard", "--balance", "10.00")
	command(t, ctx, n, "accounts", "edit", "bolt", "--calls-to", "33") // which Acme's ann may not call
	addUser(t, ctx, n, "ann@bolt.example.com", "bolt")
	core := openSIPSocket(t, ctx, "127.0.0.1")
	callAs := func(user string) string {
		const headers = "Route: <sip:%s;lr>\r\nRoute: <sip:%s;lr>\r\nP-Served-User: <sip:%s@Bolt.example.com>;sescase=orig\r\n"
		return core.invite(n, "+33123456789", fmt.Sprintf(headers, n.SIP(), core.LocalAddr(), user))
	}
	await(t, ctx, "Acme's bob is unknown in Bolt's domain", func() (string, bool) {
		got := callAs("bob")
		return got, got == "404"
	})
	if got := callAs("ann"); !strings.HasPrefix(got, "INVITE ") {
		t.Errorf("the call of Bolt's ann: %s", got)
	}
}
