package accesscode

import (
	"context"
	"errors"
	"time"

	"github.com/conclave-voice/conclave/callflow/call"
	"github.com/conclave-voice/conclave/callflow/directory"
	"github.com/conclave-voice/conclave/sip/screening"
	"github.com/conclave-voice/conclave/store"
)

const (
	// Invalid is a code that no room has. It is looked up for a caller who is locked out, so that the answer takes as long
	// as for a wrong code.
	Invalid = "none"
	// ThrottleDelay holds up each answer during distributed guessing, so that every guess occupies a line for longer.
	ThrottleDelay = 3 * time.Second
)

// Checker checks access codes.
type Checker struct {
	Catalogue directory.Catalogue
	Guard     *screening.Guard
}

// Throttle waits if the code space is under distributed guessing. It returns false if the node stops meanwhile.
func (k Checker) Throttle(c *call.Call, codeSpace string) bool {
	return !k.Guard.Strained(c.Party.Guesser.At(codeSpace)) || c.Pause(ThrottleDelay)
}

// Find looks a code up and counts the attempt. Every code of a caller who is locked out is wrong. If only is set, so are
// the codes of other rooms, and a repeated wrong code counts once.
func (k Checker) Find(c *call.Call, codeSpace, code string, only store.RoomID) (match store.CodeMatch, found bool, err error) {
	guesser := c.Party.Guesser.At(codeSpace)
	locked := k.Guard.Locked(guesser)
	if locked {
		code = Invalid
	}
	ctx, cancel := c.Node.StoreContext(context.Background())
	defer cancel()
	match, err = k.Catalogue.RoomByCode(ctx, codeSpace, code)
	if err != nil && !errors.Is(err, store.ErrNotFound) {
		return match, false, err
	}
	ruling := screening.Ruling{Ignored: true}
	switch {
	case locked:
	case only == "":
		ruling = k.Guard.Judge(guesser, err == nil)
	default:
		ruling = k.Guard.JudgeCode(guesser, string(only), code, err == nil && only == match.Room.ID)
	}
	switch {
	case ruling.Ignored:
		c.Step("code", call.Refused, "too many wrong codes")
	case !ruling.Accepted:
		c.Step("code", "wrong", "")
	default:
		c.Step("code", call.OK, string(match.Role)+" of "+match.Room.Name)
	}
	ruling.Log(c.Log(), "access codes", "codeSpace", codeSpace)
	return match, ruling.Accepted, nil
}
