package callflow

import (
	"errors"
	"net/netip"
	"time"

	"github.com/conclave-voice/conclave/callflow/dialogue"
	"github.com/conclave-voice/conclave/callflow/screening"
	"github.com/conclave-voice/conclave/media/prompt"
	"github.com/conclave-voice/conclave/store"
)

// Access codes, and who guesses them. Package screening says how guesses are counted.

// strainedPause is how long each caller waits for the answer to a code while somebody guesses from
// changing numbers: so each guess takes a line for longer.
const strainedPause = 3 * time.Second

// lookup finds the room that a code leads to.
func (c *call) lookup(code string) {
	asked, is := c.talk.(*dialogue.Dialogue)
	if !is {
		return // nobody asks for a code
	}
	who := c.guesser.At(c.number.CodeSpace)
	if c.engine.config.Guard.Strained(who) && !c.pause(strainedPause) {
		return // the node stops: the call is asked again elsewhere
	}
	match, found, err := c.find(who, code, "")
	switch {
	case err != nil:
		c.log().Error("an access code could not be looked up", "error", err)
		c.step("code", failed, "the store cannot be asked")
		c.leave(store.CauseError, prompt.ServiceError)
	case !found:
		c.do(asked.NotFound(c.now()))
	default:
		c.room, c.role = &match.Room, match.Role
		c.row.CustomerID = match.Room.CustomerID
		c.fetchPrompts(match.Room.CustomerID)
		c.step("code", ok, string(match.Role)+" of "+match.Room.Name)
		if c.isClosed() {
			return
		}
		c.do(asked.Found(c.now(), match.Room.EntrySound == store.SoundName))
	}
}

// noCode is looked up in the place of what callers key in who are locked out. No room has it, so
// the answer takes as long as that to a wrong code.
const noCode = "none"

// find looks a code up, and counts it. All codes of who is locked out are wrong, and so are those of other rooms than
// one that is named.
func (c *call) find(who screening.Guesser, code string, only store.RoomID) (match store.CodeMatch, found bool, err error) {
	guard := c.engine.config.Guard
	locked := guard.Locked(who)
	if locked {
		code = noCode
	}
	ctx, cancel := c.within()
	defer cancel()
	match, err = c.engine.config.Catalogue.RoomByCode(ctx, c.number.CodeSpace, code)
	if err != nil && !errors.Is(err, store.ErrNotFound) {
		return match, false, err
	}
	ruling := screening.Ruling{Ignored: true}
	if !locked {
		ruling = guard.Judge(who, err == nil && (only == "" || only == match.Room.ID))
	}
	switch {
	case ruling.Ignored:
		c.step("code", refused, "too many wrong codes")
	case !ruling.Accepted:
		c.step("code", "wrong", "")
	}
	c.warnOfGuesses(ruling, "access codes", "codeSpace", c.number.CodeSpace)
	return match, ruling.Accepted, nil
}

// countedAs says for whom wrong access codes of the call count.
func (c *call) countedAs(from netip.Addr, user string, trusted bool) screening.Guesser {
	number := c.engine.config.Country.Read(c.row.From)
	switch {
	case trusted:
		return screening.ByNumber(number)
	case user != "":
		return screening.ByUser(c.engine.config.Realm, user, from)
	}
	return screening.ByNetwork(number, from)
}

// pause waits; it is false when the node stops meanwhile.
func (c *call) pause(d time.Duration) bool {
	timer := c.engine.config.Clock.NewTimer(d)
	defer timer.Stop()
	select {
	case <-timer.Chan():
		return true
	case <-c.stop:
		return false
	}
}

// warnOfGuesses tells operators who is locked out, and what is being guessed at.
func (c *call) warnOfGuesses(r screening.Ruling, what string, about ...any) {
	if r.Locked > 0 {
		c.log().Warn("too many wrong "+what+": the caller is locked out", append(about, "for", r.Locked)...)
	}
	if r.Strains {
		c.log().Warn("somebody guesses "+what+" from changing numbers or networks: callers get fewer tries meanwhile", about...)
	}
}
