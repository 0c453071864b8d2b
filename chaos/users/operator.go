package users

import (
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/conclave-voice/conclave/chaos/admin"
	"github.com/conclave-voice/conclave/chaos/history"
	"github.com/conclave-voice/conclave/chaos/model"
)

// restoreTimeout outlasts the faults that may keep an operator from undoing a step.
const restoreTimeout = 5 * time.Minute

// api returns the operator's client for a node near the phone.
func (k *phone) api() admin.Client { return k.player.System.API(k.candidates()[0].Name) }

// callAPI sends a request to a node near a party.
func (p *Player) callAPI(ctx context.Context, near *phone, r admin.Request) error {
	return inTime(ctx, func(ctx context.Context) error { return near.api().Do(ctx, r) })
}

// inTime bounds one action of the operator.
func inTime(ctx context.Context, do func(context.Context) error) error {
	ctx, cancel := context.WithTimeout(ctx, requestTimeout)
	defer cancel()
	return do(ctx)
}

func (e *episode) operate(ctx context.Context, step model.Step, next model.State) error {
	k := e.phones[step.Target]
	switch step.Verb {
	case model.Blocks:
		return e.callAPI(ctx, k, admin.Post(admin.Path("/accounts/%s/block", e.title(k.Name)), nil))
	case model.Unblocks:
		return e.unblock(ctx, k)
	case model.Renames:
		k.closeLamps() // its subscriptions end with its old credentials
		k.line.Abandon()
		return e.rename(ctx, k)
	}
	owner := e.phones[next.Room(next.Act.Leg)]
	room := e.title(owner.Name)
	if step.Verb == model.Recalls {
		return inTime(ctx, func(ctx context.Context) error { return owner.api().Breakout(ctx, room, 0) })
	}
	if err := inTime(ctx, func(ctx context.Context) error { return owner.api().Breakout(ctx, room, 1) }); err != nil {
		return err
	}
	return inTime(ctx, func(ctx context.Context) error {
		return owner.api().EditParticipant(ctx, room, e.outsideNumber(k.Name), admin.Fields{"breakoutRoom": 1})
	})
}

func (p *Player) unblock(ctx context.Context, k *phone) error {
	return p.callAPI(ctx, k, admin.Patch(admin.Path("/accounts/%s", p.title(k.Name)), admin.Fields{"blocked": false}))
}

func (p *Player) rename(ctx context.Context, k *phone) error {
	return p.changeUsername(ctx, k, k.renamed, k.renamed+1)
}

// changeUsername takes the names by their numbers, as directory.username does.
func (p *Player) changeUsername(ctx context.Context, k *phone, from, to int) error {
	old, name := p.username(k.Name, from), p.username(k.Name, to)
	return p.callAPI(ctx, k, admin.Patch(admin.Path("/sip-users/%s", old), admin.Fields{"username": name, "password": k.password}))
}

// restore lifts the blocks that an episode has left, and gives renamed users' phones their names.
func (e *episode) restore() {
	ctx, cancel := context.WithTimeout(e.open, restoreTimeout)
	defer cancel()
	for i, step := range e.seen.Steps {
		var err error
		k, later := e.phones[step.Target], e.seen.Steps[i:]
		lifted := slices.ContainsFunc(later, func(s history.Step) bool { return s.Verb == model.Unblocks && s.Failure == "" })
		switch {
		case step.Verb == model.Blocks && !lifted:
			err = retry(ctx, func() error { return e.unblock(ctx, k) })
		case step.Verb == model.Renames:
			if step.Failure != "" {
				err = retry(ctx, func() error { return e.finishRename(ctx, k) })
			}
			k.renamed++
			if err == nil {
				e.clearing.Wait() // or the phone's BYE would be lost
				err = k.restart(ctx)
			}
		}
		if err != nil && e.open.Err() == nil {
			e.Log.Error("a user is not fit for its next episode", "user", k.Name, "after", step.Step, "error", err)
		}
	}
	e.seen.Restored = time.Now()
}

// finishRename follows a request that may have been carried out or not. If it was, it is undone and repeated, because only an
// acknowledged change is replayed after a promotion.
func (p *Player) finishRename(ctx context.Context, k *phone) error {
	if p.callAPI(ctx, k, admin.Get(admin.Path("/sip-users/%s", p.username(k.Name, k.renamed+1)))) == nil {
		if err := p.changeUsername(ctx, k, k.renamed+1, k.renamed); err != nil {
			return err
		}
	}
	return p.rename(ctx, k)
}

// setRate returns the request for a price.
func (p *Player) setRate(price history.Price) admin.Request {
	rate := admin.Fields{"service": price.Service, "perMinute": fmt.Sprintf("0.%06d", price.PerMinute), "firstSeconds": 1, "nextSeconds": 1}
	if price.Service == model.Incoming { // calls between colleagues stay free
		rate["prefix"] = p.incomingPrefix()
	}
	return admin.Put(admin.Path("/tariffs/%s/rates", p.title(price.Customer)), rate)
}

// changePrices does not repeat a change that fails.
func (p *Player) changePrices(ctx context.Context) {
	for i, c := range p.plan.Changes {
		if !sleep(ctx, time.Until(p.began.Add(c.At))) {
			return
		}
		price := history.Price{Customer: c.Customer, Service: c.Service, PerMinute: c.PerMinute, From: time.Now()}
		near := p.phones[p.plan.Endpoints[i%len(p.plan.Endpoints)].Name]
		if err := p.callAPI(p.open, near, p.setRate(price)); err != nil {
			price.Failure = err.Error()
		}
		price.To = time.Now()
		p.prices = append(p.prices, price)
	}
}
