package tenants

import (
	"fmt"
	"io"
	"net/url"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/conclave-voice/conclave/api/v1"
	"github.com/conclave-voice/conclave/testenv/caller"
	"github.com/conclave-voice/conclave/testenv/smtp"
)

// withheldCall is a customer, and an outside caller who withholds its number.
type withheldCall struct {
	*spy
	stranger *party
}

func newWithheldCall(w *world) withheldCall {
	c := withheldCall{w.firm().spy(), w.outsider()}
	c.stranger.headers = []string{"Privacy: id", fmt.Sprintf("P-Asserted-Identity: <sip:%s@%s>", c.stranger.name, trustedHost)}
	return c
}

func (c withheldCall) secret() string { return c.stranger.name[3:] }

// reaches calls a number that leads to a phone of the customer.
func (c withheldCall) reaches(number string, user *party) (near, far *caller.Call) {
	near, far = c.stranger.calls(number, user)
	c.note("the phone", far.Invite())
	return near, far
}

// Each feature returns the stranger's call while it lasts.
func TestWithheldNumbersStayHidden(t *testing.T) {
	t.Parallel()
	mail := smtp.New(t)
	mail.Start(t)
	features := map[string]func(withheldCall) *caller.Call{
		"phone": func(c withheldCall) *caller.Call {
			bob := c.user()
			near, _ := c.reaches(c.numberOf(bob.name), bob)
			c.send(c.token, "POST /calls/"+c.liveCall(inbound).ID+"/record", `{"on":true}`)
			return near
		},
		"ring group": func(c withheldCall) *caller.Call {
			bob := c.user()
			near, _ := c.reaches(c.numberOf(c.group(`"members":[%q]`, bob.name)), bob)
			return near
		},
		"queue": func(c withheldCall) *caller.Call {
			bob := c.user()
			near := c.stranger.dial(c.queue(bob))
			c.crawl()
			c.note("the phone", bob.answer().Invite())
			return near
		},
		"forwarding": func(c withheldCall) *caller.Call {
			bob, mobile := c.user(), c.outsider()
			c.forward(bob, mobile.name)
			near, _ := c.stranger.calls(c.numberOf(bob.name), mobile)
			return near
		},
		"forwarding to a toll-free number": func(c withheldCall) *caller.Call {
			bob, cat := c.user(), c.user()
			tollFree := c.numberOf(cat.name)
			c.command("numbers", "edit", tollFree, "--shows-withheld")
			c.forward(bob, tollFree)
			near, _ := c.reaches(c.numberOf(bob.name), cat)
			return near
		},
		"transfer": func(c withheldCall) *caller.Call {
			bob, cat := c.user(), c.user()
			near, far := c.reaches(c.numberOf(bob.name), bob)
			c.note("the phone", c.transfers(far, cat.name, cat).Invite())
			return near
		},
		"park": func(c withheldCall) *caller.Call {
			bob, cat := c.user(), c.user()
			lamp, err := cat.line.Subscribe(c.ctx, caller.DialogEvent, "*701")
			c.must(err)
			near, far := c.reaches(c.numberOf(bob.name), bob)
			c.must(far.Transfer(c.ctx, "*701"))
			c.must(lamp.Await(c.ctx, caller.Lit))
			c.note("the lamp", lamp.Shown().Body)
			c.crawl()
			c.must(cat.dial("*701").AwaitTone(c.ctx, outsideTone, 200*time.Millisecond))
			return near
		},
		"pickup": func(c withheldCall) (near *caller.Call) {
			bob, cat := c.user(), c.user()
			lamp, err := cat.line.Subscribe(c.ctx, caller.DialogEvent, bob.name)
			c.must(err)
			number := c.numberOf(bob.name)
			c.during(func() (err error) { near, err = c.stranger.try(number); return err }, func() {
				c.must(lamp.Await(c.ctx, caller.Blinking))
				c.note("the lamp", lamp.Shown().Body)
				cat.dial("**" + bob.name)
			})
			return near
		},
		"ad-hoc conference": func(c withheldCall) *caller.Call {
			bob := c.user()
			near, _ := c.reaches(c.numberOf(bob.name), bob)
			c.send(c.token, "POST /calls/"+c.liveCall(inbound).ID+"/conference", `{}`)
			return near
		},
		"room": func(c withheldCall) *caller.Call {
			_, number := c.room()
			near := c.stranger.dial(number)
			c.liveCall(func(v v1.LiveCall) bool { return v.ConferenceID != "" })
			return near
		},
		"application": func(c withheldCall) *caller.Call {
			bob := c.user()
			verbs := fmt.Sprintf(`[{"verb":"dial","actionHook":"/dialled","target":[{"type":"user","name":%q}]}]`, bob.name)
			near, _ := c.reaches(c.application(`"url":"%s/call?verbs=%s","statusUrl":"%[1]s/status"`, c.server.URL, url.QueryEscape(verbs)), bob)
			return near
		},
		"voice mail": func(c withheldCall) *caller.Call {
			bob := c.user()
			address := bob.name + "@example.com"
			c.send("", "POST /people", `{"email":%q,"role":"readonly","customerId":%q}`, address, c.id)
			c.send("", "PATCH /sip-users/"+bob.name, `{"email":%q,"voiceMail":"on"}`, address)
			c.must(bob.line.Unregister(c.ctx))
			near := c.stranger.dial(c.numberOf(bob.name))
			c.must(near.Press("#"))
			c.must(near.AwaitNoTone(c.ctx, phoneTone, 4*time.Second))
			c.must(near.Press("#"))
			email := mail.Emails(c.T, 1)[0]
			body, err := io.ReadAll(email.Body)
			c.must(err)
			c.note("the e-mail", fmt.Sprint(email.Header, string(body)))
			return near
		},
	}
	cases := map[string]func(*world){"shown by the operator": showsWithheld}
	for name, use := range features {
		cases[name] = func(w *world) {
			c := newWithheldCall(w)
			near := use(c)
			c.crawl()
			_ = near.HangUp(w.ctx) // a mailbox may have hung up
			c.finish(c.secret())
			if found := list[v1.Call](w, c.token, "/calls?number="+url.QueryEscape(c.stranger.name)); len(found) > 0 {
				w.Errorf("a search confirms the number: %+v", found)
			}
			if _, text := w.ask("", "GET /calls?customer="+c.id+"&number="+c.secret(), ""); !strings.Contains(text, c.secret()) {
				w.Errorf("the operator cannot read the number: %s", text)
			}
		}
	}
	run(t, cases, "--mail-server", mail.Address, "--mail-from", "pbx@example.com")
}

func showsWithheld(w *world) {
	c := newWithheldCall(w)
	bob := c.user()
	number := c.numberOf(bob.name)
	w.command("numbers", "edit", number, "--shows-withheld")
	near, far := c.reaches(number, bob)
	w.hangUp(near)
	c.records()
	shows := func(x v1.XDR) bool { return strings.Contains(x.Caller, c.secret()) }
	if records := list[v1.XDR](w, c.token, "/xdrs"); !slices.ContainsFunc(records, shows) || strings.Contains(far.Invite(), c.secret()) {
		w.Errorf("the records: %+v\nthe phone: %s", records, far.Invite())
	}
}
