package run

import (
	"math/rand/v2"
	"time"

	"github.com/conclave-voice/conclave/chaos/admin"
	"github.com/conclave-voice/conclave/chaos/crowd"
	"github.com/conclave-voice/conclave/chaos/history"
	"github.com/conclave-voice/conclave/testenv/lab"
)

// placeTaker is the first caller in one of a room's places.
type placeTaker struct {
	*crowd.Caller
	place history.Place
}

// split moves a room's callers to their breakout rooms and language channels, as an operator does. If a request fails, the run fails
// by what the callers then hear.
func (c *callers) split(room room) {
	c.at(room.Split)
	var all []placeTaker
	for range room.Places {
		select {
		case taker := <-room.takers:
			all = append(all, taker)
		case <-c.over.Done():
			return
		}
	}
	by, from := c.choose(room.Home, rand.New(rand.NewPCG(c.Seed, 0))).Name, time.Now()
	api, name := c.system.API(by), c.runner.in(room.Name)
	do := func(request func() error) {
		if err := lab.Retry(c.over, request); err != nil {
			c.Log.Error("a request to split a conference failed", "room", room.Name, "error", err)
		}
	}
	if n := room.BreakoutRooms(); n > 0 {
		do(func() error { return api.Breakout(c.over, name, n) })
	}
	for _, taker := range all {
		var edit admin.Fields
		switch p := taker.place; {
		case p.Room != 0:
			edit = admin.Fields{"breakoutRoom": p.Room}
		case p.Language != "":
			edit = admin.Fields{"language": p.Language, "interpreter": p.Interprets}
		default:
			continue
		}
		do(func() error { return api.EditParticipant(c.over, name, taker.Number(), edit) })
	}
	to := time.Now()
	sleep(c.over, time.Second) // until each interpreter's node knows that it is muted
	for _, taker := range all {
		taker.TakePlace(history.Placed{Place: taker.place, From: from, To: to})
	}
}
