package dialogue

import "time"

// Silent is the IVR for a callee who joins on answer, without a prompt.
type Silent struct{}

// Begin admits the caller.
func (Silent) Begin(time.Time) []Effect { return []Effect{{Kind: Join}} }

// Played, Digit, Named and Tick do not matter, and there is no Deadline.
func (Silent) Played(time.Time) []Effect      { return nil }
func (Silent) Digit(time.Time, byte) []Effect { return nil }
func (Silent) Named() []Effect                { return nil }
func (Silent) Tick(time.Time) []Effect        { return nil }
func (Silent) Deadline() time.Time            { return time.Time{} }
