package users

import (
	"context"
	"fmt"
	"time"

	"github.com/conclave-voice/conclave/chaos/admin"
	"github.com/conclave-voice/conclave/chaos/crowd/signature"
	"github.com/conclave-voice/conclave/chaos/model"
	"github.com/conclave-voice/conclave/testenv/tone"
)

// setHours leads two of three menus' numbers through opening hours to an office menu, unless the build has none. The model does not
// tell that from an application. Half of these hours lead there only by their night key, so a node that forgets it rings the owner at once.
func (s setup) setHours(ctx context.Context) error {
	var chains [][]admin.Request
	for i, e := range s.targets(model.CallsMenu) {
		if i%3 > 0 { // a scenario's only menu is an application
			chains = append(chains, s.hoursOf(e, i%3 == 1))
		}
	}
	err := inParallel(chains, func(chain []admin.Request) error { return s.Provision(ctx, chain...) })
	if s.lacks("opening hours", err) {
		return nil
	}
	return err
}

// hoursOf returns the requests for one user, in their order. The number changes last, so it keeps its application if the others fail.
func (s setup) hoursOf(e model.Endpoint, night bool) []admin.Request {
	account, greeting, number := s.title(e.Name), "custom-"+e.Name, s.number(menuFromOutside, e.Name)
	menu, hours := "menu-"+e.Name, fmt.Sprint("hours-", e.Name, "-", s.serial)
	open, closed := menu, s.extension(e.Name)
	if night {
		open, closed = closed, open
	}
	return []admin.Request{
		s.uploadPrompt(e.Customer, greeting, tone.Sine(signature.Rate, 425, -20, time.Second).WAV()),
		admin.Post("/groups", admin.Fields{"name": menu, "account": account, "kind": "menu",
			"menu": admin.Fields{"greeting": greeting, "timeoutSeconds": 60, "choices": admin.Fields{"1": s.extension(e.Name)}}}),
		admin.Post("/groups", admin.Fields{"name": hours, "account": account, "kind": "hours",
			"hours": admin.Fields{"zone": "UTC", "open": open, "closed": closed}}),
		setNight(hours, night),
		admin.Delete(admin.Path("/numbers/%s", number)),
		addGroupNumber(number, hours, account),
	}
}

func setNight(hours string, on bool) admin.Request {
	return admin.Put(admin.Path("/groups/%s/night", hours), admin.Fields{"on": on})
}

func addGroupNumber(number, group, account string) admin.Request {
	return admin.Post("/numbers", admin.Fields{"number": number, "language": "en",
		"forwarding": admin.Fields{"account": account, "contact": "sip:" + group + "@conclave"}})
}
