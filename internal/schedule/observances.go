package schedule

import (
	"fmt"
	"strings"
	"time"

	"github.com/conclave-voice/conclave/internal/week"
)

// Change is a change of a zone's offset from UTC: an observance of a VTIMEZONE (RFC 5545, section 3.6.5).
type Change struct {
	At       string // as the clock showed it just before
	From, To int    // offsets in seconds
	Name     string // such as CEST
	Summer   bool
	Rule     string // the RRULE by which it repeats; empty: it happens once
}

const (
	// listedYears is how many years of changes are listed where they follow no yearly rule.
	listedYears = 10
	// ruleYears is the cycle in which dates fall on the same weekdays. A yearly rule must hold for so long to count.
	ruleYears = 28
	// settledYear is later than any change that a government has announced by date.
	settledYear = 2100
)

// Changes are those of the schedule's time zone, from the one before the first conference on. Where summer time follows
// a yearly rule, two changes with rules stand for all later ones: Outlook understands no other form.
func (s Schedule) Changes() ([]Change, error) {
	zone, err := ZoneNamed(s.Zone)
	if err != nil {
		return nil, err
	}
	first := s.After(time.Time{}, 1)
	if len(first) == 0 {
		return nil, nil
	}
	from := first[0].Start.In(zone)
	horizon := time.Date(max(from.Year(), settledYear)+ruleYears+1, 1, 1, 0, 0, 0, 0, time.UTC)
	all := transitions(from, horizon)
	single, ruled := all, []Change(nil)
	if n := len(all); n > 0 && all[n-1].local.AddDate(1, 0, 0).After(horizon) {
		single, ruled = foldIntoRules(all)
	}

	until := from.AddDate(listedYears, 0, 0)
	if last, err := time.Parse(time.DateOnly, s.Until); err == nil {
		until = last.AddDate(0, 0, 1)
	} else if ruled != nil {
		until = horizon
	}
	var list []Change
	if len(all) == 0 || all[0].at.After(from) { // the zone had not changed for a long time
		name, offset := from.Zone()
		list = append(list, Change{At: "19700101T000000", From: offset, To: offset, Name: name})
	}
	for _, t := range single {
		if t.at.After(until) {
			return list, nil
		}
		list = append(list, t.Change)
	}
	return append(list, ruled...), nil
}

type transition struct {
	Change
	at    time.Time
	local time.Time // At as a time
}

// transitions lists the changes of from's zone: the last one in the year before from, and all until the horizon.
func transitions(from, horizon time.Time) (list []transition) {
	for at := from.AddDate(-1, 0, 0); ; {
		if _, at = week.Bounds(at); at.IsZero() || at.After(horizon) {
			return list
		}
		_, before := at.Add(-time.Second).Zone()
		name, offset := at.Zone()
		if offset == before {
			continue
		}
		if !at.After(from) {
			list = list[:0]
		}
		local := at.UTC().Add(time.Duration(before) * time.Second)
		list = append(list, transition{Change{At: local.Format(localTime), From: before, To: offset, Name: name, Summer: at.IsDST()}, at, local})
	}
}

// foldIntoRules replaces the longest possible end of the list by two yearly rules.
func foldIntoRules(all []transition) (single []transition, ruled []Change) {
	for begin := 0; begin+2*ruleYears <= len(all); begin++ {
		one, other := all[begin].Change, all[begin+1].Change
		one.Rule, other.Rule = yearlyRule(all[begin:]), yearlyRule(all[begin+1:])
		if one.Rule != "" && other.Rule != "" {
			return all[:begin], []Change{one, other}
		}
	}
	return all, nil
}

// yearlyRule returns the RRULE that gives every second of the transitions, or "" if there is none.
func yearlyRule(list []transition) string {
	first := list[0]
	earliest, latest, alwaysLast := first.local.Day(), first.local.Day(), true
	for i := 0; i < len(list); i += 2 {
		t := list[i]
		if t.local.Year() != first.local.Year()+i/2 || t.local.Month() != first.local.Month() || t.local.Weekday() != first.local.Weekday() ||
			sinceMidnight(t.local) != sinceMidnight(first.local) || t.From != first.From || t.To != first.To {
			return ""
		}
		earliest, latest = min(earliest, t.local.Day()), max(latest, t.local.Day())
		alwaysLast = alwaysLast && t.local.AddDate(0, 0, 7).Month() != t.local.Month()
	}
	rule := fmt.Sprintf("FREQ=YEARLY;BYMONTH=%d;BYDAY=", first.local.Month())
	weekday := strings.ToUpper(first.local.Weekday().String()[:2])
	switch {
	case alwaysLast:
		return rule + "-1" + weekday
	case latest-earliest != 6:
		return ""
	case earliest%7 == 1:
		return rule + fmt.Sprint(earliest/7+1) + weekday
	}
	days := make([]string, 7)
	for i := range days {
		days[i] = fmt.Sprint(earliest + i)
	}
	return rule + weekday + ";BYMONTHDAY=" + strings.Join(days, ",")
}
