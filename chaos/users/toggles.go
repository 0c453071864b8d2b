package users

import (
	"context"
	"fmt"
	"slices"

	"github.com/conclave-voice/conclave/chaos/admin"
	"github.com/conclave-voice/conclave/chaos/model"
)

// A user's office is opening hours that lead to it, and that only its night key closes.

func (d directory) officeName(user string) string      { return fmt.Sprint("office-", user, "-", d.serial) }
func (d directory) officeExtension(user string) string { return fmt.Sprint(3000 + d.index[user]) }

// setOffices adds those that the episodes use.
func (s setup) setOffices(ctx context.Context) error {
	return inParallel(s.allUsers(), func(e model.Endpoint) error {
		usesIt := func(step model.Step) bool {
			return step.Verb == model.CallsOffice && step.Target == e.Name || step.Verb == model.TogglesNight && step.Actor == e.Name
		}
		if !slices.ContainsFunc(s.plan.Episodes, func(story model.Episode) bool { return slices.ContainsFunc(story.Steps, usesIt) }) {
			return nil
		}
		name, account := s.officeName(e.Name), s.title(e.Name)
		hours := admin.Fields{"name": name, "account": account, "extension": s.officeExtension(e.Name), "kind": "hours",
			"hours": admin.Fields{"zone": "UTC", "open": s.extension(e.Name)}}
		return s.Provision(ctx, admin.Post("/groups", hours), addGroupNumber(s.number(officeFromOutside, e.Name), name, account))
	})
}

// awaitConfirmation waits until the system has answered the call to a key's code, and has ended it.
func (e *episode) awaitConfirmation(ctx context.Context, l *leg, next model.State) error {
	return e.await(ctx, next, func() error {
		phase := l.phase()
		if _, err := l.get(); err != nil {
			return wrongResult{err}
		}
		return unless(phase == model.Ended, "the key is not confirmed")
	})
}

// noteUnknownKeys marks those of an episode that has ended early. They stay so, because a stalled node may toggle one much later.
func (e *episode) noteUnknownKeys() {
	for _, step := range e.seen.Steps {
		if k := e.phones[step.Actor]; step.Verb.Toggles() && !e.seen.Complete() && !slices.Contains(k.unknownKeys, step.Verb) {
			k.unknownKeys = append(k.unknownKeys, step.Verb)
		}
	}
}

// resetKeys turns the unknown keys of some parties off. That holds after a partition too, because the later change wins.
func (p *Player) resetKeys(ctx context.Context, parties []string) error {
	for _, name := range parties {
		k := p.phones[name]
		for _, verb := range k.unknownKeys {
			off := setNight(p.officeName(name), false)
			if verb == model.TogglesDND {
				off = editForwarding(p.username(name, k.renamed), admin.Fields{"doNotDisturb": false})
			}
			if err := p.callAPI(ctx, k, off); err != nil {
				return err
			}
			sleep(ctx, model.Dwell) // for the other nodes
		}
	}
	return nil
}
