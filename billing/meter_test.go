package billing

import (
	"errors"
	"fmt"
	"slices"
	"testing"
	"time"

	"pgregory.net/rapid"

	"github.com/conclave-voice/conclave/billing/rating"
	"github.com/conclave-voice/conclave/internal/week"
	"github.com/conclave-voice/conclave/store"
	"github.com/conclave-voice/conclave/store/money"
)

var (
	began    = time.Date(2026, 3, 1, 12, 0, 0, 0, time.UTC)
	byMinute = store.Rate{Price: store.Price{PerMinute: 30_000, First: time.Minute, Next: time.Minute}}
)

// till drives a meter through a period, answers its requests, and returns its actions with their times.
func till(m *Meter, from, to time.Duration, answer func(a Action, now time.Time)) (told []Action, at []time.Duration) {
	for now := from; now <= to; now += time.Second {
		for {
			a := m.Next(began.Add(now))
			if a.Kind == Nothing {
				break
			}
			if a.Kind == Extend {
				answer(a, began.Add(now))
				continue
			}
			told, at = append(told, a), append(at, now)
		}
	}
	return told, at
}

// A share is renewed a margin before it runs out.
func TestMeterRenews(t *testing.T) {
	m := NewMeter(DefaultPolicy(), stayFor(byMinute.Price), 150_000)
	asked := 0
	told, _ := till(m, 0, time.Hour, func(a Action, now time.Time) {
		asked++
		if left := m.Covered() - now.Sub(began); left != 90*time.Second {
			t.Errorf("asked with %v left", left)
		}
		m.Extended(a.Total)
	})
	if len(told) != 0 || asked != 12 {
		t.Errorf("told %v, asked %d times", told, asked)
	}
}

// When the money is used up the participant is warned a minute and ten seconds
// before the end, and released at the end.
func TestMeterWarnsAndEnds(t *testing.T) {
	m := NewMeter(DefaultPolicy(), stayFor(byMinute.Price), 150_000)
	told, at := till(m, 0, time.Hour, func(_ Action, now time.Time) { m.Refused(now) })
	want := []time.Duration{4 * time.Minute, 4*time.Minute + 50*time.Second, 5 * time.Minute}
	if len(told) != 3 || told[0].Kind != Warn || told[1].Kind != Warn || told[2].Kind != End {
		t.Fatalf("told %+v", told)
	}
	for i := range want {
		if at[i] != want[i] {
			t.Errorf("%+v at %v, want %v", told[i], at[i], want[i])
		}
	}
	if !m.Deadline().IsZero() {
		t.Error("a deadline after the end")
	}
}

// A store outage does not end a call within the offline allowance. The call continues if the store returns after the share ran out.
func TestMeterOutlivesAnOutage(t *testing.T) {
	p := DefaultPolicy()
	m := NewMeter(p, stayFor(byMinute.Price), 150_000)
	outage := 12 * time.Minute // the share lasts 5, the allowance 10 more
	told, at := till(m, 0, 30*time.Minute, func(a Action, now time.Time) {
		if now.Sub(began) < outage {
			m.Failed(now)
		} else {
			m.Extended(a.Total)
		}
	})
	if len(told) != 0 {
		t.Errorf("told %+v at %v", told, at)
	}
}

// An outage that lasts ends the call at the end of the allowance, with the warnings.
func TestMeterEndsWithTheOfflineAllowance(t *testing.T) {
	m := NewMeter(DefaultPolicy(), stayFor(byMinute.Price), 150_000)
	told, at := till(m, 0, time.Hour, func(_ Action, now time.Time) { m.Failed(now) })
	if len(told) != 3 || told[2].Kind != End || at[2] != 15*time.Minute || at[0] != 14*time.Minute {
		t.Errorf("told %+v at %v", told, at)
	}
}

// An outage grants no allowance after the store has refused more funds.
func TestMeterGivesNoCreditAfterARefusal(t *testing.T) {
	m := NewMeter(DefaultPolicy(), stayFor(byMinute.Price), 150_000)
	told, at := till(m, 0, time.Hour, func(_ Action, now time.Time) {
		if now.Sub(began) < 4*time.Minute {
			m.Refused(now)
		} else {
			m.Failed(now)
		}
	})
	if len(told) != 3 || told[2].Kind != End || at[2] != 5*time.Minute {
		t.Errorf("told %+v at %v", told, at)
	}
}

// After a late failover with an outdated reservation, the meter requests funds instead of ending the stay. It ends on a refusal, or with
// the allowance if the store is unavailable.
func TestMeterOfATakenStay(t *testing.T) {
	const since = 11 * time.Minute // with 5 covered
	for _, c := range []struct {
		name   string
		answer func(m *Meter, a Action, now time.Time)
		end    time.Duration // 0: it continues
	}{
		{"more", func(m *Meter, a Action, _ time.Time) { m.Extended(a.Total) }, 0},
		{"no money", func(m *Meter, _ Action, now time.Time) { m.Refused(now) }, since},
		{"nobody answers", func(m *Meter, _ Action, now time.Time) { m.Failed(now) }, since + DefaultPolicy().Offline},
	} {
		m := NewMeter(DefaultPolicy(), stayFor(byMinute.Price), 150_000)
		m.Resumed(began, began.Add(since))
		var told []Action
		var at []time.Duration
		for now := began.Add(since); !now.IsZero() && now.Before(began.Add(time.Hour)); {
			switch a := m.Next(now); a.Kind {
			case Extend:
				c.answer(m, a, now)
			case Nothing:
				next := m.Deadline()
				if !next.IsZero() && !next.After(now) {
					t.Fatalf("%s: nothing to do, and a deadline of %v at %v", c.name, next.Sub(began), now.Sub(began))
				}
				now = next
			default:
				told, at = append(told, a), append(at, now.Sub(began))
			}
		}
		if m.Limit().Before(began.Add(since)) {
			t.Errorf("%s: it is charged for %v, and was there for %v", c.name, m.Limit().Sub(began), since)
		}
		switch n := len(told); {
		case c.end == 0 && n != 0, c.end != 0 && (n == 0 || told[n-1].Kind != End || at[n-1] != c.end):
			t.Errorf("%s: told %+v at %v", c.name, told, at)
		}
	}
}

// After an outage the remaining funds are used, even if less than a share.
func TestMeterTakesWhatIsLeftAfterAnOutage(t *testing.T) {
	m := NewMeter(DefaultPolicy(), stayFor(byMinute.Price), 150_000)
	const funds = 270_000 // nine minutes
	told, at := till(m, 0, time.Hour, func(a Action, now time.Time) {
		switch {
		case now.Sub(began) < 7*time.Minute:
			m.Failed(now)
		case a.Total > funds:
			m.Refused(now)
		default:
			m.Extended(a.Total)
		}
	})
	if n := len(told); n == 0 || told[n-1].Kind != End || at[n-1] != 9*time.Minute {
		t.Errorf("told %+v at %v", told, at)
	}
}

// A top-up in the last seconds saves the call, and no warning is repeated for the same minute.
func TestMeterTopUpAndWarnings(t *testing.T) {
	second := store.Rate{Price: store.Price{PerMinute: 60_000, First: time.Second, Next: time.Second}}
	m := NewMeter(DefaultPolicy(), stayFor(second.Price), 300_000)
	funds := money.Amount(300_000)
	told, at := till(m, 0, time.Hour, func(a Action, now time.Time) {
		switch passed := now.Sub(began); {
		case passed >= 4*time.Minute+30*time.Second:
			funds = 600_000
		case passed >= 4*time.Minute+5*time.Second:
			funds = 302_000 // two seconds that another stay gave back
		}
		if a.Total <= funds {
			m.Extended(a.Total)
		} else {
			m.Refused(now)
		}
	})
	var kinds []ActionKind
	for _, a := range told {
		kinds = append(kinds, a.Kind)
	}
	if len(told) != 4 || at[0] != 4*time.Minute || at[1] != 9*time.Minute || at[3] != 10*time.Minute || kinds[3] != End {
		t.Errorf("told %+v at %v", told, at)
	}
}

// Free time needs no funds. A stay without funds is warned in time, and ends at the last free second.
func TestMeterOfFreeTime(t *testing.T) {
	noon := week.Span{Days: week.All, From: 12 * 60, To: 12*60 + 30}
	for name, c := range map[string]struct {
		price store.Price
		funds money.Amount
		end   time.Duration
	}{
		"free seconds":      {store.Price{PerMinute: 30_000, First: time.Minute, Next: time.Minute, Free: 20 * time.Minute}, 0, 20 * time.Minute},
		"free until 12:30":  {store.Price{PerMinute: 30_000, First: time.Minute, Next: time.Minute, Periods: []store.Period{{When: noon}}}, 0, 30 * time.Minute},
		"then 0.03 for one": {store.Price{PerMinute: 30_000, First: time.Minute, Next: time.Minute, Periods: []store.Period{{When: noon}}}, 59_999, 31 * time.Minute},
		"dear until 12:30":  {store.Price{PerMinute: 30_000, First: time.Minute, Next: time.Minute, Periods: []store.Period{{When: noon, PerMinute: 60_000}}}, 2_100_000, 40 * time.Minute},
		"connect fee":       {store.Price{PerMinute: 30_000, First: time.Minute, Next: time.Minute, Connect: 100_000, Grace: 5 * time.Second}, 400_000, 10 * time.Minute},
		"least charge":      {store.Price{PerMinute: 30_000, First: time.Minute, Next: time.Minute, Least: 300_000}, 300_000, 10 * time.Minute},
	} {
		_, share, err := rating.Charge(c.price, began, DefaultPolicy().Share)
		if err != nil || share > c.funds {
			t.Fatalf("%s: a share costs %s, %v", name, share, err)
		}
		m := NewMeter(DefaultPolicy(), stayFor(c.price), share)
		told, at := till(m, 0, time.Hour, func(a Action, now time.Time) {
			if a.Total <= c.funds {
				m.Extended(a.Total)
			} else {
				m.Refused(now)
			}
		})
		if want := []time.Duration{c.end - time.Minute, c.end - 10*time.Second, c.end}; !slices.Equal(at, want) || told[2].Kind != End {
			t.Errorf("%s: told %+v at %v, want %v", name, told, at, want)
		}
	}
	most := store.Price{PerMinute: 30_000, First: time.Minute, Next: time.Minute, Most: 300_000}
	m := NewMeter(DefaultPolicy(), stayFor(most), 300_000)
	if told, at := till(m, 0, 24*time.Hour, func(a Action, _ time.Time) { t.Errorf("asked for %s", a.Total) }); len(told) != 0 {
		t.Errorf("a stay that has paid the most: told %+v at %v", told, at)
	}
}

// stayFor is a stay that began at began.
func stayFor(p store.Price) store.Participant {
	return store.Participant{JoinedAt: began, Rate: store.Rate{Price: p}}
}

// drawStay draws a stay with a random price, often with a voice call that began up to 600 units before.
func drawStay(t *rapid.T, unit time.Duration) store.Participant {
	p := stayFor(drawPrice(t))
	if rapid.Bool().Draw(t, "leg") {
		since := began.Add(-time.Duration(rapid.IntRange(0, 600).Draw(t, "answered")) * unit)
		p.Leg = store.Leg{ID: "leg", Since: since, Rate: &store.Rate{Price: drawPrice(t)}}
	}
	if rapid.Bool().Draw(t, "waited") {
		p.Waited = time.Duration(rapid.IntRange(1, 600).Draw(t, "for")) * time.Second
	}
	return p
}

// drawPrice draws a price of up to 5.00 a minute.
func drawPrice(t *rapid.T) store.Price {
	seconds := func(least, most int, name string) time.Duration {
		return time.Duration(rapid.IntRange(least, most).Draw(t, name)) * time.Second
	}
	p := store.Price{PerMinute: money.Amount(rapid.Int64Range(0, 5_000_000).Draw(t, "price")), First: seconds(1, 90, "first"), Next: seconds(1, 90, "next")}
	if rapid.Bool().Draw(t, "extras") {
		p.Connect = money.Amount(rapid.Int64Range(0, 500_000).Draw(t, "connect"))
		p.Free, p.Grace = seconds(0, 900, "free"), seconds(0, 90, "grace")
		p.Least = money.Amount(rapid.Int64Range(0, 5_000).Draw(t, "least")) * store.ChargeStep
		p.Most = rapid.SampledFrom([]money.Amount{0, p.Least, p.Least + 5*money.Unit}).Draw(t, "most")
	}
	for range rapid.IntRange(0, 3).Draw(t, "periods") {
		from := rapid.IntRange(11*60, 14*60).Draw(t, "from") // tests begin at 12:00
		p.Periods = append(p.Periods, store.Period{When: week.Span{Days: week.All, From: from, To: from + rapid.IntRange(1, 60).Draw(t, "minutes")},
			PerMinute: money.Amount(rapid.Int64Range(0, 5_000_000).Draw(t, "price"))})
	}
	return p
}

// For any price, account and store behaviour, a stay that obeys its meter costs at most its reservation plus the offline allowance. If the
// store always answers, the stay never ends without a warning, or with funds for another second.
func TestMeterNeverOverspends(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		stay := drawStay(t, 170*time.Millisecond)
		tab := tabOf(stay)
		p := DefaultPolicy()
		p.Share = time.Duration(rapid.IntRange(1, 600).Draw(t, "share")) * time.Second
		p.Offline = time.Duration(rapid.IntRange(0, 300).Draw(t, "offline")) * time.Second
		shares, _ := tab.shares(0, p.Share)
		reserved := shares[0]
		funds := reserved + money.Amount(rapid.Int64Range(0, 100_000_000).Draw(t, "more funds"))
		m := NewMeter(p, stay, reserved)
		reliable := rapid.Bool().Draw(t, "reliable")
		warned := false
		failed := false
		now := began
		for range 500 {
			a := m.Next(now)
			switch a.Kind {
			case Nothing:
				next := m.Deadline()
				if next.IsZero() {
					t.Fatal("no deadline while it runs")
				}
				if !next.After(now) {
					t.Fatalf("deadline %v at %v, and nothing to do", next.Sub(began), now.Sub(began))
				}
				now = next
			case Warn:
				if a.Left <= 0 || a.Left > p.Warnings[0] {
					t.Fatalf("a warning of %v", a.Left)
				}
				warned = true
			case Extend:
				if a.Total <= reserved {
					t.Fatalf("asked for %s with %s reserved", a.Total, reserved)
				}
				switch {
				case !reliable && rapid.IntRange(0, 4).Draw(t, "store") == 0:
					m.Failed(now)
					failed = true
				case a.Total <= funds:
					m.Extended(a.Total)
					reserved, failed = a.Total, false
				default:
					m.Refused(now)
				}
			case End:
				lasted := now.Sub(began) - allowance(p, failed)
				cost, err := tab.cost(lasted)
				if err != nil || cost > reserved {
					t.Fatalf("ended after %v at a cost of %s with %s reserved, %v", now.Sub(began), cost, reserved, err)
				}
				if lasted+10*time.Minute > rating.MaxStay || !reliable {
					return
				}
				more, err := tab.cost(lasted + time.Second)
				if err != nil || more <= funds || !warned {
					t.Fatalf("ended after %v, warned: %v; another second costs %s, with funds of %s, %v", lasted, warned, more, funds, err)
				}
				return
			}
		}
	})
}

func allowance(p Policy, failed bool) time.Duration {
	if failed {
		return p.Offline
	}
	return 0
}

// Calling Next only at Deadline yields the same actions at the same times as calling it every second.
func TestDeadlineIsNeverLate(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		funds := money.Amount(rapid.Int64Range(0, 1_000_000).Draw(t, "more funds"))
		from := time.Duration(rapid.IntRange(0, 1500).Draw(t, "outage from")) * time.Second
		to := from + time.Duration(rapid.IntRange(0, 1500).Draw(t, "outage for"))*time.Second
		p := DefaultPolicy()
		p.Offline = time.Duration(rapid.IntRange(0, 900).Draw(t, "offline")) * time.Second
		stay := drawStay(t, time.Second)
		shares, _ := tabOf(stay).shares(0, p.Share)
		reserved := shares[0]
		run := func(step func(m *Meter, now time.Time) time.Time) (told []string) {
			m := NewMeter(p, stay, reserved)
			for now := began; now.Before(began.Add(2*time.Hour)) && !m.ended; now = step(m, now) {
				for a := m.Next(now); a.Kind != Nothing; a = m.Next(now) {
					switch passed := now.Sub(began); {
					case a.Kind != Extend:
						told = append(told, fmt.Sprint(passed, a))
					case passed >= from && passed < to:
						m.Failed(now)
					case a.Total <= reserved+funds:
						m.Extended(a.Total)
					default:
						m.Refused(now)
					}
				}
			}
			return told
		}
		often := run(func(_ *Meter, now time.Time) time.Time { return now.Add(time.Second) })
		seldom := run(func(m *Meter, now time.Time) time.Time {
			if m.ended {
				return now
			}
			return m.Deadline()
		})
		if !slices.Equal(often, seldom) {
			t.Fatalf("every second: %v\nat the deadlines: %v", often, seldom)
		}
	})
}

func TestPolicyErrors(t *testing.T) {
	if err := DefaultPolicy().Validate(); err != nil {
		t.Error(err)
	}
	for _, change := range []func(*Policy){
		func(p *Policy) { p.Share = 0 },
		func(p *Policy) { p.Margin = time.Minute },
		func(p *Policy) { p.Warnings = []time.Duration{time.Second, time.Minute} },
		func(p *Policy) { p.Warnings = []time.Duration{time.Minute, 0} },
		func(p *Policy) { p.Retry = 0 },
		func(p *Policy) { p.RetryMost = time.Second },
		func(p *Policy) { p.Offline = -1 },
	} {
		p := DefaultPolicy()
		change(&p)
		if err := p.Validate(); !errors.Is(err, ErrPolicy) {
			t.Errorf("%+v: %v", p, err)
		}
	}
}
