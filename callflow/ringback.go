package callflow

import (
	"context"
	"errors"
	"sync"
	"time"

	"github.com/conclave-voice/conclave/callflow/dialogue"
	"github.com/conclave-voice/conclave/callflow/signaling"
	"github.com/conclave-voice/conclave/contain"
	"github.com/conclave-voice/conclave/fault"
	"github.com/conclave-voice/conclave/media/prompt"
	"github.com/conclave-voice/conclave/store"
)

// Who calls a number for callbacks is not answered, and so pays nothing. Its telephone is rung instead, if the
// number serves it, and then the number that it is to be connected with.

const (
	// hangUpPause is how long a telephone has to be free again.
	hangUpPause = 3 * time.Second
	// ringBackPause is between two calls to one telephone: anybody may claim to be it.
	ringBackPause = 30 * time.Second
	// maxRung bounds the telephones that are remembered for that.
	maxRung = 4096
)

// rungBack are telephones that were rung of late, and when.
type rungBack struct {
	mu    sync.Mutex
	since map[string]time.Time
}

// may says whether a telephone may be rung now, and notes that it is.
func (r *rungBack) may(number string, now time.Time) bool {
	r.mu.Lock()
	defer r.mu.Unlock()
	if r.since == nil {
		r.since = map[string]time.Time{}
	}
	for n, at := range r.since {
		if now.Sub(at) >= ringBackPause {
			delete(r.since, n)
		}
	}
	if _, lately := r.since[number]; lately || len(r.since) >= maxRung {
		return false
	}
	r.since[number] = now
	return true
}

// servedPhone finds a telephone among those that a callback number serves: its customer's or, if the number is shared,
// those that an operator has granted. A customer's word does not do there, for it could list anybody's telephone.
func servedPhone(ctx context.Context, phones Callbacks, called store.AccessNumber, caller string) (store.CallbackPhone, error) {
	if fault.Planted(fault.CallbackTaken) {
		return phones.CallbackPhone(ctx, store.Scope{}, caller)
	}
	phone, err := phones.CallbackPhone(ctx, store.Scope{CustomerID: called.CustomerID}, caller)
	if errors.Is(err, store.ErrConflict) || err == nil && called.CustomerID == "" && phone.Ungranted {
		return store.CallbackPhone{}, store.ErrNotFound
	}
	return phone, err
}

// ringBack refuses a call to a number for callbacks, and has its caller rung.
func (c *call) ringBack(ctx context.Context, in *signaling.Invite) {
	e, why := c.engine, ""
	c.row.CustomerID = c.number.CustomerID
	phone, err := servedPhone(ctx, e.config.Callbacks, c.number, e.config.Country.Read(c.row.From).Key())
	switch {
	case errors.Is(err, store.ErrNotFound):
		why = "the caller's telephone is not listed for this number"
	case err != nil:
		c.broken(in, "callback", err)
		return
	case !c.asserted:
		why = errNotAsserted.Error()
	case !e.rung.may(phone.Number, e.config.Clock.Now()):
		why = "it was rung a moment ago"
	}
	if why != "" {
		c.refuse(in, refusal{status: 403, cause: store.CauseRefused, step: "callback", detail: why})
		return
	}
	c.row.CustomerID = phone.CustomerID
	c.refuse(in, refusal{status: 480, cause: store.CauseRefused, step: "callback", detail: "the caller is rung back"})
	by := "call " + string(c.row.ID)
	e.gone.Add(1)
	go func() {
		defer e.gone.Done()
		<-e.config.Clock.After(hangUpPause)
		_ = contain.Do("callback", e.config.Logger, func() error {
			ctx, cancel := e.forStore(context.Background())
			defer cancel()
			if _, err := e.RingBack(ctx, phone, "", by); err != nil {
				e.config.Logger.Info("a caller is not rung back", "number", phone.Number, "reason", err)
			}
			return nil
		})
	}()
}

// RingBack rings a telephone, and connects it with a number: to or, if that is empty, the one that it always
// leads to, or that its user keys in. The errors are those of Invite.
func (e *Engine) RingBack(ctx context.Context, phone store.CallbackPhone, to, by string) (store.CallID, error) {
	account, err := e.config.Catalogue.Account(ctx, store.Scope{}, phone.AccountID)
	if err != nil {
		return "", err
	}
	if to == "" && phone.To != "" {
		to = "+" + phone.To
	}
	if to != "" {
		return e.Connect(ctx, Connection{Account: account, First: "+" + phone.Number, Second: to, By: by})
	}
	return e.Invite(ctx, Invitation{Number: "+" + phone.Number, By: by, Role: store.RoleModerator, Room: pairOf(account, "+"+phone.Number, e.config.Place.Site)})
}

// dial has the number called that somebody has keyed in who was rung back.
func (c *call) dial(typed string) {
	ctx, cancel := c.within()
	defer cancel()
	number, err := c.mayCall(ctx, typed)
	if err != nil {
		c.step("dial", refused, err.Error())
		c.do(c.talk.(*dialogue.Destination).Refused(c.now(), notCallable(err)))
		return
	}
	c.step("dial", ok, "+"+number)
	room := *c.room
	room.Calls, room.Name = []string{number}, room.Name+" to +"+number
	c.room = &room
	c.say(tagNotice, prompt.Calling)
	c.join()
}
