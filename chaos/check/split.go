package check

import (
	"fmt"
	"time"
)

// toldPlace is how long callers may be told their places, which masks the others, and interpreters take to unmute themselves.
const toldPlace = 8 * time.Second

// splitting returns the time in which a caller is not expected to hear anybody, because its room is being split.
func splitting(who *call) spans {
	if who.Placed.From.IsZero() {
		return nil
	}
	return spans{{who.Placed.From, who.Placed.To.Add(toldPlace)}}
}

// afterSplit returns the part of a time in which both callers had their places.
func afterSplit(a, b *call, s span) (after span, found bool) {
	after = span{later(s.from, a.Placed.To.Add(audioInFlight)), s.to}
	return after, !a.Placed.To.IsZero() && !b.Placed.To.IsZero() && after.length() > 0
}

// inOtherPlace describes a caller whom c should not have heard or seen.
func inOtherPlace(c, other *call) string {
	return fmt.Sprintf("%s (%s) from its own place (%s)", other.name(), other.Placed.Place, c.Placed.Place)
}
