package callflow

import (
	"context"
	"errors"
	"net/url"
	"slices"
	"strings"

	"github.com/conclave-voice/conclave/billing"
	"github.com/conclave-voice/conclave/callflow/signaling"
	"github.com/conclave-voice/conclave/callflow/trunk"
	"github.com/conclave-voice/conclave/fault"
	"github.com/conclave-voice/conclave/store"
)

// By sip:refer a program has the peer call somebody. A carrier charges us for that call, and we do not see it. So a number
// needs the operator's leave and is authorized like any call to the outside. Every referral has a usage record.

var errReferNumbers = errors.New("the application may not refer calls to telephone numbers; " +
	"use dial, or have an operator allow it with conclave applications edit --refer-numbers")

// referral is a request to a peer to call somebody.
type referral struct {
	engine *Engine
	app    store.Program
	room   store.Room // whose account pays
	call   store.CallID
	own    string // the number by which the peer knows us
	dialog *signaling.Dialog

	contact signaling.Contact
	stay    *billing.Stay
}

// Refer is that of program.Line.
func (d *driver) Refer(ctx context.Context, to string) (statuses <-chan int, over func(status int), err error) {
	c := d.c
	r := &referral{engine: c.engine}
	err = c.inTurn(func() error {
		r.app, r.room, r.call, r.own, r.dialog = d.app, *c.room, c.row.ID, c.row.To, c.leg.Dialog()
		if c.invitation != nil {
			r.own = c.row.From
		}
		return nil
	})
	if err == nil {
		err = r.dialog.AwaitACK(ctx)
	}
	if err == nil {
		err = r.authorize(to)
	}
	if err != nil {
		return nil, nil, err
	}
	return r.send(ctx)
}

// authorize finds whom a program means, and begins the stay of the call to there.
func (r *referral) authorize(to string) (err error) {
	e := r.engine
	ctx, cancel := e.forStore(context.Background())
	defer cancel()
	callee, number := to, ""
	if strings.Contains(to, ":") {
		r.contact, err = trustedContact(to, r.app.Trusted)
		callee, number = r.contact.URI, numberIn(r.contact)
	} else if user, customer := e.userNamed(ctx, to); customer == r.room.CustomerID {
		r.contact, err = signaling.ReadContact("sip:" + url.PathEscape(user.Username) + "@" + r.dialog.Flow().Local.String())
	} else {
		number = to
	}
	if err != nil {
		return err
	}
	if number != "" {
		if !r.app.ReferNumbers && !fault.Planted(fault.ReferUnchecked) {
			return errReferNumbers
		}
		if callee, err = e.callable(ctx, number); err != nil {
			return err
		}
	}
	if r.contact.URI == "" {
		if r.contact, err = signaling.ReadContact("sip:+" + callee + "@" + r.dialog.State().Peer.String() + ";user=phone"); err != nil {
			return err
		}
	}
	p := e.config.outgoing(r.room, r.call, store.RoleSpeaker, r.own, callee)
	if number == "" || fault.Planted(fault.ReferUnchecked) {
		r.stay, err = e.config.Billing.AuthorizeFree(ctx, p, r.app.Name)
	} else {
		r.stay, err = e.config.Billing.AuthorizeCall(ctx, p, r.app.Name, false)
	}
	return err
}

// longestExtension is how many digits the user of a SIP URI may have without being taken for a telephone number.
const longestExtension = 6

// numberIn is the telephone number in a SIP URI; empty: it names a user or an extension. Gateways dial the user part
// whatever the host is.
func numberIn(c signaling.Contact) string {
	user, _, _ := strings.Cut(c.User, ";")
	if plain, err := url.PathUnescape(user); err == nil {
		user = plain
	}
	digits := strings.Map(func(r rune) rune {
		if strings.ContainsRune("-.() *#", r) {
			return -1
		}
		return r
	}, user)
	leading := len(digits) - len(strings.TrimLeft(digits, "0123456789")) // pauses and further keys may follow
	marked := slices.Contains(strings.Split(strings.ToLower(c.URI), ";")[1:], "user=phone")
	if marked || leading > longestExtension || strings.HasPrefix(digits, "+") {
		return user
	}
	return ""
}

// send sends the REFER. Only the peer's word that it has not called makes the referral free: a program could end its
// call before any other answer is in.
func (r *referral) send(ctx context.Context) (statuses <-chan int, over func(status int), err error) {
	clock := r.engine.config.Clock
	if err := ctx.Err(); err != nil {
		r.stay.Unanswered(clock.Now(), store.CauseCancelled)
		return nil, nil, err
	}
	over = func(status int) {
		if status < 300 {
			r.stay.Referred(clock.Now())
			return
		}
		outcome, _, _ := trunk.OutcomeOf(&signaling.StatusError{Status: status})
		r.stay.Unanswered(clock.Now(), causes[outcome])
	}
	statuses, err = r.dialog.Refer(ctx, r.contact)
	if _, refused := errors.AsType[*signaling.StatusError](err); refused {
		r.stay.Unanswered(clock.Now(), store.CauseRefused)
	} else if err != nil {
		over(0)
	}
	return statuses, over, err
}
