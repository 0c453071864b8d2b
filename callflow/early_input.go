package callflow

import (
	"time"

	"github.com/conclave-voice/conclave/fault"
)

// Nobody pays for a call before its answer. Until then a program may play to the caller, and ask for a choice or a PIN. Anything
// more that the caller sends it answers the call: audio at once, and keys beyond these limits.
const (
	maxEarlyKeys = 32
	earlyKeyTime = 30 * time.Second // from the INVITE
)

// earlyKeys counts the keys of a caller who is not answered.
type earlyKeys int

// answers counts a key that comes so long after the INVITE, and reports whether the call has to be answered for it.
func (n *earlyKeys) answers(after time.Duration) bool {
	*n++
	return (*n > maxEarlyKeys || after > earlyKeyTime) && !fault.Planted(fault.EarlyMediaFree)
}
