package run

import (
	"math/rand/v2"
	"strconv"
	"time"

	"github.com/conclave-voice/conclave/chaos/crowd"
	"github.com/conclave-voice/conclave/chaos/history"
)

// placeTaker is the first caller in one of a room's places.
type placeTaker struct {
	*crowd.Caller
	place history.Place
}

// split moves a room's callers to their breakout rooms and language channels, as an operator does. If a command fails, the run fails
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
	do := func(verb string, args ...string) {
		if err := c.make(c.over, by, append([]string{"conferences", verb, c.runner.in(room.Name)}, args...)...); err != nil {
			c.Log.Error("a command to split a conference failed", "room", room.Name, "command", verb, "error", err)
		}
	}
	if n := room.BreakoutRooms(); n > 0 {
		do("breakout", strconv.Itoa(n))
	}
	for _, taker := range all {
		switch p := taker.place; {
		case p.Room != 0:
			do("move", taker.Number(), strconv.Itoa(p.Room))
		case p.Language != "":
			do("language", taker.Number(), p.Language, "--interpreter="+strconv.FormatBool(p.Interprets))
		}
	}
	to := time.Now()
	sleep(c.over, time.Second) // until each interpreter's node knows that it is muted
	for _, taker := range all {
		taker.TakePlace(history.Placed{Place: taker.place, From: from, To: to})
	}
}
