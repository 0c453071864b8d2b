package rating

import (
	"fmt"
	"math"
	"sort"
	"time"

	"github.com/conclave-voice/conclave/store"
	"github.com/conclave-voice/conclave/store/money"
)

// Leg is one of several calls or stays that are paid from the same funds and end together, such as the two legs of a callback.
type Leg struct {
	Price store.Price
	Start time.Time // may be in the future: a leg costs nothing before it begins
}

// Sum returns the total cost of the legs if all end at end. A leg that begins later costs nothing. The errors are ErrRate and
// money.ErrRange.
func Sum(legs []Leg, end time.Time) (sum money.Amount, err error) {
	for _, l := range legs {
		if end.Before(l.Start) {
			continue
		}
		_, amount, err := Charge(l.Price, l.Start, end.Sub(l.Start))
		if err != nil {
			return 0, err
		}
		if sum > math.MaxInt64-amount {
			return 0, fmt.Errorf("%w: the total cost of several legs", money.ErrRange)
		}
		sum += amount
	}
	return sum, nil
}

// MaxEnd returns the latest common end at which the total cost of the legs fits the funds. It is a whole number of seconds after
// the start of the first leg, and at most MaxStay. ok is false if the funds do not pay for all legs to begin and outlast their
// grace times; end is then the limit for the legs that have begun. legs must not be empty. The only error is ErrRate.
func MaxEnd(legs []Leg, funds money.Amount) (end time.Time, ok bool, err error) {
	began := legs[0].Start
	for _, l := range legs {
		if l.Start.Before(began) {
			began = l.Start
		}
	}
	uses := make([]leg, len(legs))
	for i := range legs {
		if uses[i].use, err = begin(legs[i].Price, legs[i].Start); err != nil {
			return time.Time{}, false, err
		}
		uses[i].after = int64((legs[i].Start.Sub(began) + time.Second - 1) / time.Second)
	}
	seconds, ok := longest(uses, funds)
	return began.Add(time.Duration(seconds) * time.Second), ok, nil
}

// leg is a use that begins so many seconds after the first one.
type leg struct {
	use
	after int64
}

// longest is for how many seconds since the first leg began all together fit the funds. ok
// is false if that is not until each has begun and outlasted its grace time.
func longest(legs []leg, funds money.Amount) (seconds int64, ok bool) {
	const most = int64(MaxStay / time.Second)
	fits := func(seconds int64) bool { return fit(legs, seconds, funds) }
	begun := int64(0)
	for i := range legs {
		begun = max(begun, legs[i].after+legs[i].shortest())
	}
	low, high := int64(0), min(begun, most+1)
	if ok = begun <= most && fits(begun); ok {
		// A short time is found without rating a year.
		low, high = begun, min(2*begun+60, most)
		for fits(high) {
			if high == most {
				return most, true
			}
			low, high = high, min(2*high, most)
		}
	} else if !fits(0) {
		return 0, false
	}
	// The charge never falls with the time, so that one can search for the last second that
	// fits: low does, high does not.
	return low + int64(sort.Search(int(high-low-1), func(i int) bool { return !fits(low + 1 + int64(i)) })), ok
}

// shortest is the shortest use that is charged, in seconds.
func (u *use) shortest() int64 {
	if u.price.Grace == 0 {
		return 0
	}
	return int64(u.price.Grace/time.Second) + 1
}

func fit(legs []leg, seconds int64, funds money.Amount) bool {
	for i := range legs {
		if seconds < legs[i].after {
			continue
		}
		_, amount := legs[i].charge(seconds - legs[i].after)
		if amount > funds || amount == math.MaxInt64 {
			return false
		}
		funds -= amount
	}
	return true
}
