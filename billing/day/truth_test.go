package day

import (
	"fmt"
	"time"

	"github.com/conclave-voice/conclave/store"
	"github.com/conclave-voice/conclave/store/money"
)

// truth is the actual history of a stay, and its expected cost.
type truth struct {
	id     store.ParticipantID
	price  price
	shown  time.Time // by the clock of its node, when it began
	began  time.Time // when that was
	ending ending
	lasted time.Duration
	slack  time.Duration // tolerated undercharge
	last   *node         // with which the stay ended

	leg    store.ParticipantID // the record of the voice call, if that is charged
	voice  price
	before time.Duration // how long it had lasted when the stay began
}

// ending is how a stay ended, as far as its charge is concerned.
type ending string

const (
	noStay   ending = "refused"
	unsure   ending = "asked for when the node died"
	hungUp   ending = "ended by the caller"
	released ending = "ended for lack of money"
	dead     ending = "ended with its node"
	full     ending = "not let in"
)

// charged returns the effective duration and amount of a record.
func charged(x store.XDR) (lasted time.Duration, amount money.Amount) {
	if x.Correction.At.IsZero() {
		return x.Duration, x.Amount
	}
	return x.Correction.Duration, x.Correction.Amount
}

// judge describes the error in a stay's records, or returns "".
func (t *truth) judge(records map[store.ParticipantID]store.XDR) string {
	x, there := records[t.id]
	lasted, amount := charged(x)
	if t.last != nil && t.last.wasGivenUp(t.began) { // by what the database had heard of it
		t.slack = t.lasted
	}
	switch {
	case t.ending == noStay:
		if there {
			return "it has a record"
		}
		return ""
	case t.ending == full || t.ending == dead && t.lasted == 0: // or nobody knew yet that it was there
		if amount != 0 || !there {
			return fmt.Sprintf("it costs %s, and was to have a record that costs nothing", amount)
		}
		return ""
	case (t.ending == dead || t.ending == unsure) && t.slack == t.lasted && amount == 0:
		return ""
	case !there:
		return "it has no record"
	case lasted > t.lasted || lasted < (t.lasted-t.slack).Truncate(time.Second):
		return fmt.Sprintf("%v are charged, not %v", lasted, t.lasted)
	}
	if want := t.price.cost(t.shown, lasted); amount != want {
		return fmt.Sprintf("%v cost %s, not %s", lasted, amount, want)
	}
	voice, there := records[t.leg]
	if t.leg == "" {
		return ""
	}
	whole, amount := charged(voice)
	if want := t.voice.cost(t.shown.Add(-t.before), whole); !there || amount != want || (whole-t.before-lasted).Abs() > time.Second {
		return fmt.Sprintf("the voice call, %v before it and then in it, has cost %s for %v, not %s", t.before, amount, whole, want)
	}
	return ""
}
