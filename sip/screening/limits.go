package screening

import (
	"time"

	"github.com/conclave-voice/conclave/internal/pacing"
)

// Kind is the type of a [Key]. Nodes of different releases exchange keys, so the numbers must not change.
type Kind uint8

const (
	KindCaller    Kind = iota // one caller, as far as callers can be told apart
	KindNetwork               // all callers of a network who may claim to be anybody
	KindAccount               // a SIP user, wherever it calls from
	KindCodeSpace             // all callers who are asked for codes of one code space
	kinds
)

// kindRepeat is a wrong code of one caller at one room. It has no counter, and nodes that do not know it ignore it.
const kindRepeat Kind = 128

// locks reports whether too many wrong guesses lock out a key of this kind. Other kinds are only strained, because one caller would lock
// out all who share the key.
func (k Kind) locks() bool { return k == KindCaller || k == KindNetwork }

// Limit sets a key's allowed failures, and the penalty for more.
type Limit struct {
	// Free failures have no consequence.
	Free int
	// Leak is how long it takes for one failure to be forgotten, not counting the
	// time locked out or strained.
	Leak time.Duration
	// First is how long the first failure past Free locks out, or strains. Each further one
	// doubles it, up to Most.
	First, Most time.Duration
	// Rights is the number of right guesses that cancel a wrong one. Where many callers are counted together, some always mistype.
	Rights int
}

// lockout returns the lockout time after count failures.
func (l Limit) lockout(count int) time.Duration {
	if count <= l.Free {
		return 0
	}
	return pacing.Backoff(l.First, l.Most, count-l.Free)
}

// ceiling returns the count at which the lockout stops growing. Further failures are not counted, so that a key recovers from a long
// attack.
func (l Limit) ceiling() int {
	count := l.Free + 1
	for l.lockout(count) < l.Most {
		count++
	}
	return count
}

// GuardConfig bounds guessing.
type GuardConfig struct {
	// Limits by kind of key.
	Limits [kinds]Limit
	// Capacity is how many keys are remembered, some 200 bytes each.
	Capacity int
}

// DefaultGuardConfig lets people mistype and makes guessing hopeless: after its first 15 guesses
// a caller gets one an hour.
func DefaultGuardConfig() GuardConfig {
	return GuardConfig{
		Limits: [kinds]Limit{
			KindCaller:    {Free: 6, Leak: 10 * time.Minute, First: 10 * time.Second, Most: time.Hour, Rights: 1},
			KindNetwork:   {Free: 50, Leak: time.Minute, First: 2 * time.Second, Most: 10 * time.Minute, Rights: 4},
			KindAccount:   {Free: 20, Leak: time.Minute, First: time.Minute, Most: 10 * time.Minute, Rights: 4},
			KindCodeSpace: {Free: 100, Leak: time.Minute, First: time.Minute, Most: 10 * time.Minute, Rights: 4},
		},
		Capacity: 65536,
	}
}
