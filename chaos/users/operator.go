package users

import (
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/conclave-voice/conclave/chaos/history"
	"github.com/conclave-voice/conclave/chaos/model"
)

// restoreTimeout outlasts the faults that may keep an operator from undoing a step.
const restoreTimeout = 5 * time.Minute

// command runs one at a node near a party.
func (p *Player) command(ctx context.Context, near *phone, input string, args ...string) error {
	ctx, cancel := context.WithTimeout(ctx, requestTimeout)
	defer cancel()
	_, err := p.System.Feed(ctx, near.candidates()[0].Name, input, args...)
	return err
}

func (e *episode) operate(ctx context.Context, step model.Step, next model.State) error {
	k := e.phones[step.Target]
	switch step.Verb {
	case model.Blocks:
		return e.command(ctx, k, "", "accounts", "block", e.title(k.Name))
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
		return e.command(ctx, owner, "", "conferences", "recall", room)
	}
	return inOrder(func() error { return e.command(ctx, owner, "", "conferences", "breakout", room, "1") },
		func() error {
			return e.command(ctx, owner, "", "conferences", "move", room, e.outsideNumber(k.Name), "1")
		})
}

func (p *Player) unblock(ctx context.Context, k *phone) error {
	return p.command(ctx, k, "", "accounts", "edit", p.title(k.Name), "--blocked=false")
}

func (p *Player) rename(ctx context.Context, k *phone) error {
	old, name := p.username(k.Name, k.renamed), p.username(k.Name, k.renamed+1)
	return p.command(ctx, k, k.password+"\n", "users", "edit", old, "--username", name, "--password")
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

// finishRename follows a command that may have been carried out or not.
func (p *Player) finishRename(ctx context.Context, k *phone) error {
	if p.command(ctx, k, "", "users", "show", p.username(k.Name, k.renamed+1)) == nil {
		return nil
	}
	return p.rename(ctx, k)
}

// setRate returns the command for a price.
func (p *Player) setRate(price history.Price) []string {
	args := []string{"tariffs", "set-rate", p.title(price.Customer), fmt.Sprintf("0.%06d", price.PerMinute),
		"--service", string(price.Service), "--first", "1", "--next", "1"}
	if price.Service == model.Incoming { // calls between colleagues stay free
		args = append(args, "--number", p.incomingPrefix())
	}
	return args
}

// changePrices does not repeat a change that fails.
func (p *Player) changePrices(ctx context.Context) {
	for i, c := range p.plan.Changes {
		if !sleep(ctx, time.Until(p.began.Add(c.At))) {
			return
		}
		price := history.Price{Customer: c.Customer, Service: c.Service, PerMinute: c.PerMinute, From: time.Now()}
		near := p.phones[p.plan.Endpoints[i%len(p.plan.Endpoints)].Name]
		if err := p.command(p.open, near, "", p.setRate(price)...); err != nil {
			price.Failure = err.Error()
		}
		price.To = time.Now()
		p.prices = append(p.prices, price)
	}
}
