package store

import "time"

// processStart is some moment of this process.
var processStart = time.Now()

// Steady returns the monotonic reading of t in a storable form. Differences between results are unaffected by clock steps. Results of
// different processes are not comparable.
func Steady(t time.Time) time.Duration { return t.Sub(processStart).Truncate(time.Microsecond) }
