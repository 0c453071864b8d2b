package rating

import (
	"errors"
	"fmt"
	"math"
	"math/bits"
	"time"

	"github.com/conclave-voice/conclave/internal/week"
	"github.com/conclave-voice/conclave/store"
	"github.com/conclave-voice/conclave/store/money"
)

// MaxStay is the longest duration that is rated or reserved: one year.
const MaxStay = store.MaxUse

// ErrRate means that a price is invalid. It wraps the error of store.Price.Validate.
var ErrRate = errors.New("invalid rate")

// Charge rates a call or stay that began at start and lasted d. It returns the billed time and the amount. A negative duration
// counts as zero. The errors are ErrRate and money.ErrRange.
func Charge(p store.Price, start time.Time, d time.Duration) (billed time.Duration, amount money.Amount, err error) {
	u, err := begin(p, start)
	if err != nil {
		return 0, 0, err
	}
	if d > MaxStay {
		return 0, 0, fmt.Errorf("%w: a stay of %v, at most %v are rated", money.ErrRange, d, MaxStay)
	}
	seconds, amount := u.charge(int64(max(d, 0) / time.Second))
	if amount == math.MaxInt64 {
		return 0, 0, fmt.Errorf("%w: %s per minute for %v", money.ErrRange, p.PerMinute, d)
	}
	return time.Duration(seconds) * time.Second, amount, nil
}

// use is one use of a service. Its times are in whole seconds since 1970: prices change on
// full minutes, so that a fraction of a second at the start changes no price.
type use struct {
	price store.Price // no pointer to it: it would have to be allocated
	start int64
	clock clock
}

func begin(p store.Price, start time.Time) (use, error) {
	if err := p.Validate(); err != nil {
		return use{}, fmt.Errorf("%w: %w", ErrRate, err)
	}
	zone, err := week.Zone(p.Zone)
	if err != nil {
		return use{}, fmt.Errorf("%w: %w", ErrRate, err)
	}
	return use{price: p, start: start.Unix(), clock: clock{zone: zone}}, nil
}

// charge returns the billed seconds and the cost of d seconds. An amount out of range is math.MaxInt64.
func (u *use) charge(d int64) (billed int64, amount money.Amount) {
	p := &u.price
	first, next, free, grace := int64(p.First/time.Second), int64(p.Next/time.Second), int64(p.Free/time.Second), int64(p.Grace/time.Second)
	if grace > 0 && d <= grace {
		return 0, 0
	}
	billed = first
	if d > first {
		billed += started(d-first, next) * next
	}
	var sum total
	sum.add(p.Connect, 60)
	// All intervals that begin before the price changes are charged at once.
	for from, to := int64(0), int64(0); from < billed; from = to {
		perMinute, lasts := u.perMinute(u.start + from)
		to = first
		if from > 0 {
			to = min(from+started(lasts, next)*next, billed)
		}
		sum.add(perMinute, max(to-max(from, free), 0))
	}
	amount = max(sum.rounded(), p.Least)
	if p.Most > 0 {
		amount = min(amount, p.Most)
	}
	return billed, amount
}

// started is how many intervals begin within d seconds.
func started(d, interval int64) int64 { return (d-1)/interval + 1 }

// perMinute is the price that is in force at a moment, and for how many seconds at least.
func (u *use) perMinute(at int64) (perMinute money.Amount, lasts int64) {
	if len(u.price.Periods) == 0 {
		return u.price.PerMinute, 2 * int64(MaxStay/time.Second) // the longest that is billed
	}
	day, second, lasts := u.clock.read(at)
	for i := range u.price.Periods {
		holds, minutes := u.price.Periods[i].When.At(day, second/60)
		lasts = min(lasts, int64(minutes*60-second%60))
		if holds {
			return u.price.Periods[i].PerMinute, lasts
		}
	}
	return u.price.PerMinute, lasts
}

// total is a sum of prices per minute times seconds, in 128 bits. A billed time is below
// 2^27 s, and a price below 2^60.
type total struct{ high, low uint64 }

func (t *total) add(perMinute money.Amount, seconds int64) {
	high, low := bits.Mul64(uint64(perMinute), uint64(seconds))
	var carry uint64
	t.low, carry = bits.Add64(t.low, low, 0)
	t.high += high + carry
}

// rounded is the sum as an amount in whole steps, half rounded up: it is not negative.
// Beyond the range it is math.MaxInt64.
func (t total) rounded() money.Amount {
	const minuteSteps = 60 * uint64(store.ChargeStep)
	low, carry := bits.Add64(t.low, minuteSteps/2, 0)
	if t.high+carry >= minuteSteps {
		return math.MaxInt64
	}
	steps, _ := bits.Div64(t.high+carry, low, minuteSteps)
	if steps > math.MaxInt64/uint64(store.ChargeStep) {
		return math.MaxInt64
	}
	return money.Amount(steps) * store.ChargeStep
}
