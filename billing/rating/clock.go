package rating

import (
	"math"
	"time"

	"github.com/conclave-voice/conclave/internal/week"
)

const (
	secondsOfDay  = 24 * 60 * 60
	secondsOfWeek = 7 * secondsOfDay
)

// clock is the wall clock of a time zone. It caches the UTC offset until the next transition.
type clock struct {
	zone     *time.Location
	from, to int64 // in seconds since 1970
	ahead    int64
}

// read returns the local weekday, the seconds since midnight, and a lower bound on the seconds until the offset changes.
func (c *clock) read(at int64) (day time.Weekday, second int, runs int64) {
	if at < c.from || at >= c.to {
		c.set(at)
	}
	const sunday = 4 * secondsOfDay // 1970 began on a Thursday
	shown := (at + c.ahead + sunday) % secondsOfWeek
	if shown < 0 {
		shown += secondsOfWeek
	}
	return time.Weekday(shown / secondsOfDay), int(shown % secondsOfDay), c.to - at
}

func (c *clock) set(at int64) {
	t := time.Unix(at, 0).In(c.zone)
	_, ahead := t.Zone()
	c.ahead, c.from, c.to = int64(ahead), math.MinInt64, math.MaxInt64/2 // halved, so that differences do not overflow
	from, to := week.Bounds(t)
	if !from.IsZero() {
		c.from = from.Unix()
	}
	if !to.IsZero() {
		c.to = to.Unix()
	}
}
