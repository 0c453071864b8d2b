package e2e

import (
	"context"
	"encoding/json"
	"net/netip"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/conclave-voice/conclave/api/v1"
	"github.com/conclave-voice/conclave/callflow/events"
	"github.com/conclave-voice/conclave/testenv"
	"github.com/conclave-voice/conclave/testenv/baresip"
	"github.com/conclave-voice/conclave/testenv/caller"
	"github.com/conclave-voice/conclave/testenv/linphone"
	"github.com/conclave-voice/conclave/testenv/node"
)

func pidfWith(activity, note string) string {
	return `<presence xmlns="urn:ietf:params:xml:ns:pidf" xmlns:dm="urn:ietf:params:xml:ns:pidf:data-model" ` +
		`xmlns:rpid="urn:ietf:params:xml:ns:pidf:rpid" entity="sip:bob@example.com"><tuple id="t"><status><basic>open</basic></status></tuple>` +
		`<dm:person id="p"><rpid:activities><rpid:` + activity + `/></rpid:activities><dm:note>` + note + `</dm:note></dm:person></presence>`
}

// publish sends a PUBLISH that must get a status, and returns the header for the next one.
func publish(t *testing.T, ctx context.Context, line *caller.Line, status int, body string, headers ...string) (ifMatch string) {
	t.Helper()
	headers = append([]string{"Event: presence", "Content-Type: application/pidf+xml"}, headers...)
	res, err := line.Send(ctx, "PUBLISH", "bob", body, headers...)
	must(t, err)
	if res.StatusCode != status {
		t.Fatalf("PUBLISH of %.40q with %q gets %d, want %d", body, headers, res.StatusCode, status)
	}
	if status != 200 {
		return ""
	}
	return "SIP-If-Match: " + res.GetHeader("SIP-ETag").Value()
}

func hasPresence(t *testing.T, ctx context.Context, n *node.Node, user, status string) {
	t.Helper()
	await(t, ctx, user+" is "+status, func() (p v1.Presence, ok bool) {
		must(t, n.Read(ctx, &p, "presence", "show", user))
		return p, p.Status == status
	})
}

// isNotified waits until the last document of a subscription has a text.
func isNotified(t *testing.T, ctx context.Context, s *caller.Subscription, text string) {
	t.Helper()
	await(t, ctx, "a NOTIFY has "+text, func() (string, bool) {
		all := s.Notifications()
		last := all[len(all)-1].Body
		return last, strings.Contains(last, text)
	})
}

// presenceLog follows the events of bob, and checks that each change has exactly one.
type presenceLog struct {
	*reader
	want []string
}

func (l *presenceLog) gets(status string) {
	l.Helper()
	l.want = append(l.want, status)
	got := await(l.T, l.ctx, "the event "+status+" arrives", func() (got []string, ok bool) {
		l.mu.Lock()
		defer l.mu.Unlock()
		for _, e := range l.got {
			var p events.Presence
			must(l.T, json.Unmarshal(e.Data, &p))
			if p.Username == "bob" && p.Extension == "102" && p.AccountID != "" {
				got = append(got, strings.TrimSpace(p.Status+" "+p.Note))
			}
		}
		return got, len(got) >= len(l.want)
	})
	if !slices.Equal(got, l.want) {
		l.Fatalf("the events are %q, want %q", got, l.want)
	}
}

func TestPresenceOfAColleague(t *testing.T) {
	t.Parallel()
	ctx := within(t, 2*time.Minute)
	n := startNode(t, ctx)
	addColleagues(t, ctx, n, "conf1234")
	addStranger(t, ctx, n)
	log, ann := &presenceLog{reader: follow(t, ctx, "presence", n)}, textPhone(t, ctx, "ann", n)
	if _, err := textPhone(t, ctx, "eve", n).Subscribe(ctx, "presence", "bob"); err == nil || !strings.Contains(err.Error(), "404") {
		t.Errorf("another customer's subscription gives %v", err)
	}
	watch, err := ann.Subscribe(ctx, "presence", "102")
	must(t, err)
	becomes := func(status, inDocument string) {
		t.Helper()
		log.gets(status)
		isNotified(t, ctx, watch, inDocument)
	}
	isNotified(t, ctx, watch, "<basic>closed")
	bob := textPhone(t, ctx, "bob", n)
	becomes("available", "<basic>open")

	lunch := pidfWith("meal", "Fish &amp; &lt;chips&gt;")
	publish(t, ctx, ann, 403, lunch)
	publish(t, ctx, bob, 489, lunch, "Event: dialog")
	publish(t, ctx, bob, 423, lunch, "Expires: 5")
	publish(t, ctx, bob, 412, lunch, "SIP-If-Match: unknown")
	publish(t, ctx, bob, 415, lunch, "Content-Type: text/plain")
	publish(t, ctx, bob, 413, pidfWith("meal", strings.Repeat("a", 17_000)))
	publish(t, ctx, bob, 400, "<presence>")
	publish(t, ctx, bob, 400, "")
	first := publish(t, ctx, bob, 200, lunch)
	becomes("away Fish & <chips>", "Fish &amp; &lt;chips&gt;")
	refreshed := publish(t, ctx, bob, 200, "", first)
	publish(t, ctx, bob, 412, "", first)
	modified := publish(t, ctx, bob, 200, pidfWith("meeting", ""), refreshed)
	becomes("busy", "<rpid:busy/>")
	publish(t, ctx, bob, 200, "", modified, "Expires: 0")
	becomes("available", `"user"></dm:person>`)

	call, err := bob.Call(ctx, number)
	must(t, err)
	becomes("on-the-phone", "<rpid:on-the-phone/>")
	must(t, call.HangUp(ctx))
	becomes("available", `"user"></dm:person>`)
	command(t, ctx, n, "users", "forwarding", "bob", "--do-not-disturb")
	becomes("do-not-disturb", "Do not disturb")
	if list := command(t, ctx, n, "presence", "list", "--customer", "Other"); !strings.Contains(list, "eve") || strings.Contains(list, "bob") {
		t.Errorf("the presence of the other customer:\n%s", list)
	}
	must(t, bob.Unregister(ctx))
	becomes("offline", "<basic>closed")
	hasPresence(t, ctx, n, "bob", "offline")
}

// Phones at two sites. The node that has a publication and the stored messages, and that emits the events, is killed.
func TestPresenceAndMessagesOutliveTheirNode(t *testing.T) {
	testenv.Long(t)
	t.Parallel()
	node.Several(t)
	ctx := within(t, 5*time.Minute)
	c := startCluster(t, ctx, []string{"a1", "a2", "a3"}, []string{"b1"})
	a1, a2, a3, b1 := c.nodes["a1"], c.nodes["a2"], c.nodes["a3"], c.nodes["b1"]
	addColleagues(t, ctx, a1, "acme-1")
	log, ann := &presenceLog{reader: follow(t, ctx, "presence", b1)}, textPhone(t, ctx, "ann", b1)
	watch, err := ann.Subscribe(ctx, "presence", "bob")
	must(t, err)
	bob := textPhone(t, ctx, "bob", a1)
	log.gets("available")
	etag := publish(t, ctx, bob, 200, pidfWith("away", "lunch"))
	log.gets("away lunch")
	isNotified(t, ctx, watch, "lunch")
	must(t, ann.Unregister(ctx))
	must(t, bob.Text(ctx, "ann", "one", 202))
	must(t, bob.Text(ctx, "ann", "two", 202))
	for _, n := range c.nodes {
		hasPhones(t, ctx, n, "bob", 1)
	}

	a1.Kill9()
	bob.Use(netip.MustParseAddrPort(a3.SIP()))
	publish(t, ctx, bob, 200, pidfWith("busy", "meeting"), etag)
	isNotified(t, ctx, watch, "meeting")
	log.gets("busy meeting")
	must(t, ann.Text(ctx, "bob", "by another node", 200))
	hasMessages(t, ctx, bob, "by another node")

	mobile := textPhone(t, ctx, "ann", b1)
	hasMessages(t, ctx, mobile, "one", "two")
	texts := append([]string{"one", "two"}, awaitDirectDelivery(t, ctx, bob, "ann")...)
	desk := textPhone(t, ctx, "ann", a2)
	hasPhones(t, ctx, a3, "ann", 2)
	must(t, bob.Text(ctx, "111", "to both", 200))
	hasMessages(t, ctx, mobile, append(texts, "to both")...)
	if m := hasMessages(t, ctx, desk, "to both")[0]; m.Node.String() != a2.SIP() {
		t.Errorf("the message comes from %v, and not from the phone's node", m.Node)
	}

	res, err := bob.Send(ctx, "REGISTER", "bob", "", "Expires: 10")
	must(t, err)
	if res.StatusCode != 200 {
		t.Fatal(res)
	}
	log.gets("offline")
	isNotified(t, ctx, watch, "<basic>closed")
}

func TestSoftphonesShowPresenceAndMessages(t *testing.T) {
	testenv.Long(t)
	t.Parallel()
	ctx := within(t, 2*time.Minute)
	n := startNode(t, ctx)
	addColleagues(t, ctx, n, "conf1234")
	ann := deskPhone(t, ctx, 0, "ann", n.SIP(), baresip.Options{Colleague: "bob"})
	must(t, ann.AwaitColleague(ctx, "Offline"))
	must(t, ann.Message(ctx, "call me"))
	must(t, n.AwaitMetric(ctx, "conclave_sip_requests_total", node.Labels{"method": "MESSAGE", "status": "202"}, func(v float64) bool { return v == 1 }))

	bob := linphone.Start(t, linphone.Options{Name: "bob", Registrar: n.SIP(), Password: userPassword, Colleague: "ann"})
	must(t, bob.Prints(ctx, "call me"))
	must(t, ann.AwaitColleague(ctx, "Online"))
	const reply = "in a minute"
	must(t, bob.Message("sip:ann@127.0.0.1", reply))
	must(t, ann.AwaitMessage(ctx, "bob", reply))

	must(t, ann.Publish(ctx, false))
	hasPresence(t, ctx, n, "ann", "offline")
	must(t, bob.Prints(ctx, "is Offline"))
	must(t, ann.Publish(ctx, true))
	must(t, bob.Prints(ctx, "is Online"))
	must(t, ann.Call(ctx, number, n.SIP()))
	must(t, bob.Prints(ctx, "is On the phone"))
	must(t, bob.Call(ctx, number, "127.0.0.1"))
	must(t, ann.AwaitColleague(ctx, "Busy"))
}
