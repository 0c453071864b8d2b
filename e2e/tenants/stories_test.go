package tenants

import (
	"encoding/json"
	"net"
	"net/url"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	v1 "github.com/conclave-voice/conclave/api/v1"
	"github.com/conclave-voice/conclave/testenv/caller"
)

// story returns the call that a search finds.
func (w *world) story(token, search string) (story v1.CallStory, text string) {
	w.Helper()
	legs := list[v1.Call](w, token, "/calls?search="+url.QueryEscape(search))
	if len(legs) == 0 {
		w.Fatalf("%q finds no call", search)
	}
	status, text := w.ask(token, "GET /calls/"+legs[0].ID, "")
	var trace v1.CallTrace
	if err := json.Unmarshal([]byte(text), &trace); err != nil || trace.Story == nil {
		w.Fatalf("%d %s", status, text)
	}
	return *trace.Story, text
}

// Each feature returns the ends of all dialogs of one call. The first one hangs up.
func TestAllLegsAreOneCall(t *testing.T) {
	t.Parallel()
	type calls = []*caller.Call
	rings := func(p *party) *caller.Call {
		c, err := p.line.Ringing(p.ctx)
		p.must(err)
		return c
	}
	features := map[string]func(f *firm, outsider, ann, bob *party) calls{
		"outbound": func(_ *firm, outsider, ann, _ *party) calls {
			near, far := ann.calls(outsider.name, outsider)
			return calls{far, near}
		},
		"group": func(f *firm, outsider, ann, bob *party) calls {
			var near, lost, won *caller.Call
			number := f.numberOf(f.group(`"members":[%q,%q]`, ann.name, bob.name))
			f.during(func() (err error) { near, err = outsider.try(number); return err }, func() { lost, won = rings(ann), bob.answer() })
			return calls{near, lost, won}
		},
		"forwarding": func(f *firm, outsider, ann, bob *party) calls {
			f.forward(bob, outsider.name)
			near, far := ann.calls(bob.name, outsider)
			return calls{far, near}
		},
		"blind transfer": func(f *firm, outsider, ann, bob *party) calls {
			near, far := outsider.calls(f.numberOf(ann.name), ann)
			return calls{near, far, f.transfers(far, bob.name, bob)}
		},
		"attended transfer": func(f *firm, outsider, ann, bob *party) calls {
			near, far := outsider.calls(f.numberOf(ann.name), ann)
			consultation, target := ann.calls(bob.name, bob)
			f.must(far.TransferTo(f.ctx, consultation))
			f.must(target.AwaitTone(f.ctx, outsideTone, 200*time.Millisecond))
			return calls{near, far, consultation, target}
		},
		"park": func(f *firm, outsider, ann, bob *party) calls {
			near, far := outsider.calls(f.numberOf(ann.name), ann)
			f.must(far.Transfer(f.ctx, "*701"))
			retrieval := bob.dial("*701")
			f.must(retrieval.AwaitTone(f.ctx, outsideTone, 200*time.Millisecond))
			return calls{near, far, retrieval}
		},
		"pickup": func(f *firm, outsider, ann, bob *party) calls {
			var near, rung, picker *caller.Call
			number := f.numberOf(ann.name)
			f.during(func() (err error) { near, err = outsider.try(number); return err }, func() { rung, picker = rings(ann), bob.dial("**"+ann.name) })
			return calls{near, rung, picker}
		},
		"queue": func(f *firm, outsider, ann, _ *party) calls {
			near, far := outsider.calls(f.queue(ann), ann)
			return calls{near, far}
		},
		"dial verb": func(f *firm, outsider, ann, _ *party) calls {
			near, far := outsider.calls(f.script(`{"verb":"dial","target":[{"type":"user","name":%q}]}`, ann.name), ann)
			return calls{near, far}
		},
	}
	cases := map[string]func(*world){"second carrier": findsEachAttempt, "two customers": showsOnlyOwnLegs, "no second leg": explainsUnmadeCalls}
	for name, feature := range features {
		cases[name] = func(w *world) {
			f, outsider := w.firm(), w.outsider()
			dialogs := feature(f, outsider, f.user(), f.user())
			w.hangUp(dialogs[0])
			f.records()
			for _, sought := range dialogs {
				story, text := w.story("", sought.ID())
				if slices.ContainsFunc(dialogs, func(c *caller.Call) bool { return !strings.Contains(text, c.ID()) }) {
					w.Fatalf("the call of the dialog with %s lacks a leg: %s", sought.Peer(), text)
				}
				if !regexp.MustCompile(`^The calle[re] \` + outsider.name + ` \(carrier .*\) hung up`).MatchString(story.Verdict) {
					w.Fatalf("the verdict is %q: %s", story.Verdict, text)
				}
			}
			_, text := w.story(f.token, outsider.name)
			for _, secret := range []string{outsider.carrier(), outsider.phone.Local().String(), dialogs[0].Media().LocalAddr().String()} {
				if strings.Contains(text, secret) {
					w.Errorf("the customer reads %s of the carrier: %s", secret, text)
				}
			}
		}
	}
	run(t, cases)
}

func findsEachAttempt(w *world) {
	f, first, second := w.firm(), w.outsider(), w.outsider()
	w.send("", "POST /routes", `{"carrier":%q,"prefix":%q}`, second.carrier(), first.name[:len(first.name)-2])
	var near, refused *caller.Call
	ann := f.user()
	w.during(func() (err error) { near, err = ann.try(first.name); return err }, func() {
		var err error
		refused, err = first.line.Ringing(w.ctx)
		w.must(err)
		w.must(refused.Reject(w.ctx, 503))
		second.answer()
	})
	w.hangUp(near)
	f.records()
	out := w.command("calls", "show", "Call-ID: "+refused.ID(), "--sip")
	for _, want := range []string{
		"^The phone of " + ann.name + " hung up", "Carrier " + first.carrier() + ` at \S+ responded 503`, "was charged 0.30 USD",
		ann.name + ` +\S+ +` + first.carrier() + " +" + second.carrier(),
	} {
		if !regexp.MustCompile(want).MatchString(out) {
			w.Errorf("%q is missing:\n%s", want, out)
		}
	}
}

func showsOnlyOwnLegs(w *world) {
	a, b := w.firm(), w.firm()
	ann, bob := a.user(), b.user()
	near, far := ann.calls(b.numberOf(bob.name), bob)
	w.hangUp(far)
	a.records()
	b.records()
	if whole, text := w.story("", ann.name); len(whole.Legs) != 4 || !strings.HasPrefix(whole.Verdict, "The phone of "+bob.name+" hung up") {
		w.Errorf("the operator sees %s", text)
	}
	for own, other := range map[*party]*firm{ann: b, bob: a} {
		token := map[*firm]string{b: a.token, a: b.token}[other]
		part, text := w.story(token, own.name)
		if len(part.Legs) != 2 || strings.Contains(text, strings.ToLower(other.name)) || strings.Contains(text, other.host) {
			w.Errorf("the customer of %s sees %s", own.name, text)
		}
	}
	for _, search := range []string{near.ID(), ann.name} {
		if found := list[v1.Call](w, b.token, "/calls?search="+url.QueryEscape(search)); len(found) > 0 {
			w.Errorf("the callee's customer finds %+v by %s", found, search)
		}
	}
}

func explainsUnmadeCalls(w *world) {
	f, outsider := w.firm(), w.outsider()
	offline := f.user()
	w.must(offline.line.Unregister(w.ctx))
	w.send("", "PATCH /sip-users/"+offline.name, `{"voiceMail":"on"}`)
	w.hangUp(outsider.dial(f.numberOf(offline.name)))
	broke := f.user()
	w.send("", "POST /accounts/"+f.account+"/adjustments", `{"amount":"-100","reason":"empty"}`)
	if _, err := broke.try(outsider.name); err == nil {
		w.Fatal("an empty account has called")
	}
	f.records()
	for user, want := range map[string]string{offline.name: "had no registered phone. The call went to the mailbox", broke.name: "funds"} {
		if story, text := w.story(f.token, user); !strings.Contains(story.Verdict, want) {
			w.Errorf("the verdict %q lacks %q: %s", story.Verdict, want, text)
		}
	}
}

// A capture server joins the legs by the caller's Call-ID, which the callee must not get.
func TestLegsAreCorrelatedInHEP(t *testing.T) {
	t.Parallel()
	server, err := net.ListenPacket("udp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	defer server.Close()
	w := newWorld(t, start(t, "--hep", server.LocalAddr().String()))
	outsider := w.outsider()
	near, far := w.firm().user().calls(outsider.name, outsider)
	w.must(server.SetReadDeadline(time.Now().Add(time.Minute)))
	var packet string
	for buffer := make([]byte, 1<<16); !strings.Contains(packet, far.ID()); {
		size, _, err := server.ReadFrom(buffer)
		w.must(err)
		packet = string(buffer[:size])
	}
	chunk := string([]byte{0, 0, 0, 0x11, 0, byte(6 + len(near.ID()))}) + near.ID()
	if !strings.Contains(packet, chunk) || strings.Contains(far.Invite(), near.ID()) {
		t.Errorf("the carrier's first message is mirrored as %q", packet)
	}
}
