package tenants

import (
	"strings"
	"testing"
	"time"

	"github.com/conclave-voice/conclave/api/v1"
	"github.com/conclave-voice/conclave/testenv/caller"
)

// neighbours are two customers with a phone each. Ann's uses a feature, and Bob's only calls or answers.
type neighbours struct {
	*firm
	idle       *spy
	ann, bob   *party
	bobsNumber string
}

// rung answers Bob's phone.
func (n neighbours) rung() *caller.Call {
	c := n.bob.answer()
	n.idle.note("the phone", c.Invite())
	return c
}

// reaches lets a party dial a number that leads to Bob, and returns Bob's end.
func (n neighbours) reaches(from *party, number string) *caller.Call {
	_, far := from.calls(number, n.bob)
	n.idle.note("the phone", far.Invite())
	return far
}

// called lets Bob dial a number that leads to a party, and returns Bob's end.
func (n neighbours) called(number string, to *party) *caller.Call {
	near, _ := n.bob.calls(number, to)
	return near
}

// Each feature returns Bob's end of the call. The price is what the other customer pays: 0.30 for each priced leg.
func TestBetweenCustomers(t *testing.T) {
	t.Parallel()
	const claimed = "4969555000"
	features := map[string]struct {
		price string
		use   func(neighbours) *caller.Call
	}{
		"phone": {"0", func(n neighbours) *caller.Call {
			n.ann.headers = []string{"P-Asserted-Identity: <sip:+" + claimed + "@bank.example>"}
			far := n.reaches(n.ann, n.bobsNumber)
			if far.Peer() != "anonymous" {
				n.Errorf("a user without a number is shown as %s", far.Peer())
			}
			return far
		}},
		"phone with a number and a price": {"0.02", func(n neighbours) *caller.Call {
			own := n.numberOf(n.ann.name)
			n.send("", "PATCH /sip-users/"+n.ann.name, `{"number":%q}`, own)
			n.price("on-net", "0.02")
			far := n.reaches(n.ann, n.bobsNumber)
			if !strings.HasSuffix(far.Peer(), own[1:]) {
				n.Errorf("the caller is shown as %s, want %s", far.Peer(), own)
			}
			return far
		}},
		"queue": {"0", func(n neighbours) *caller.Call {
			n.ann.dial(n.idle.queue(n.bob))
			return n.rung()
		}},
		"room": {"0", func(n neighbours) *caller.Call {
			_, number := n.idle.room()
			c := n.ann.dial(number)
			n.idle.liveCall(func(v v1.LiveCall) bool { return v.ConferenceID != "" })
			return c
		}},
		"transfer to the number": {"0", func(n neighbours) (far *caller.Call) {
			_, own := n.outsider().calls(n.numberOf(n.ann.name), n.ann)
			n.during(func() error { return own.Transfer(n.ctx, n.bobsNumber) }, func() { far = n.rung() })
			return far
		}},
		"forwarding to the number": {"0.30", func(n neighbours) *caller.Call {
			n.forward(n.ann, n.bobsNumber)
			return n.reaches(n.outsider(), n.numberOf(n.ann.name))
		}},
		"dial verb": {"0.30", func(n neighbours) *caller.Call {
			return n.reaches(n.outsider(), n.script(`{"verb":"dial","target":[{"type":"phone","number":%q}]}`, n.bobsNumber))
		}},
		"call by the API": {"0.30", func(n neighbours) *caller.Call {
			n.send(n.token, "POST /accounts/"+n.account+"/calls", `{"to":{"number":%q},"verbs":[{"verb":"pause","length":50}]}`, n.bobsNumber)
			return n.rung()
		}},
		"called": {"0", func(n neighbours) *caller.Call { return n.called(n.numberOf(n.ann.name), n.ann) }},
		"called and forwarded": {"0.30", func(n neighbours) *caller.Call {
			mobile := n.outsider()
			n.forward(n.ann, mobile.name)
			return n.called(n.numberOf(n.ann.name), mobile)
		}},
		"called and transferred": {"0.30", func(n neighbours) *caller.Call {
			mobile := n.outsider()
			near, own := n.bob.calls(n.numberOf(n.ann.name), n.ann)
			n.transfers(own, mobile.name, mobile)
			return near
		}},
		"called and parked": {"0", func(n neighbours) *caller.Call {
			near, own := n.bob.calls(n.numberOf(n.ann.name), n.ann)
			n.must(own.Transfer(n.ctx, "*701"))
			n.must(n.ann.dial("*701").AwaitTone(n.ctx, phoneTone, 200*time.Millisecond))
			return near
		}},
		"referral to a group named like a number": {"0", func(n neighbours) *caller.Call {
			number := n.outsider().name
			const group = `{"name":"%s-%s","account":%q,"extension":"500","members":[%q]}`
			n.send(n.token, "POST /groups", group, number[:3], number[3:], n.account, n.ann.name)
			return n.called(n.script(`{"verb":"sip:refer","referTo":"500"}`), n.ann)
		}},
		"redirect": {"0", func(n neighbours) *caller.Call {
			return n.called(n.script(`{"verb":"sip:decline","status":302,"headers":{"Contact":%q}}`, n.ann.name), n.ann)
		}},
	}
	cases := map[string]func(*world){}
	for name, feature := range features {
		cases[name] = func(w *world) {
			n := neighbours{firm: w.firm(), idle: w.firm().spy()}
			n.ann, n.bob = n.user(), n.idle.user()
			n.bobsNumber = n.idle.numberOf(n.bob.name)
			c := feature.use(n)
			n.idle.crawl()
			w.hangUp(c)
			n.idle.finish(n.name, n.id, n.account, n.host, claimed) // the names of its users begin with its own
			n.idle.pays(n.idle.account, "0")
			n.pays(n.account, feature.price)
		}
	}
	run(t, cases)
}
