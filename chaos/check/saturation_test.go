package check

import (
	"slices"
	"testing"
	"time"

	"github.com/conclave-voice/conclave/chaos/history"
)

func busyFrom(from, to float64) []history.MachineSample {
	return []history.MachineSample{{From: at(from), To: at(to), Idle: 0.02}}
}

func TestInconclusive(t *testing.T) {
	during := func(from, to float64) Violation { return Violation{At: at(from), Until: at(to)} }
	injected := func(kind string, from, to float64) fault {
		return fault{Fault: history.Fault{Kind: kind}, span: span{at(from), at(to)}, budget: 7 * time.Second}
	}
	gap, starve := during(50, 50.5), injected("starve", 40, 60)
	for _, c := range []struct {
		name, check string
		found       Violation
		machine     []history.MachineSample
		faults      []fault
		want        bool
	}{
		{"not measured", Gaps, gap, nil, nil, false},
		{"time to spare", Gaps, gap, []history.MachineSample{{From: at(0), To: at(99), Idle: 0.2, Steal: 0.05, Queue: 9}}, nil, false},
		{"stolen time", Gaps, gap, []history.MachineSample{{From: at(0), To: at(99), Idle: 0.5, Steal: 0.3}}, nil, true},
		{"saturated meanwhile", Gaps, gap, busyFrom(50, 50.5), nil, true},
		{"just before", Gaps, gap, busyFrom(49, 50), nil, true},
		{"long before", Gaps, gap, busyFrom(0, 48), nil, false},
		{"afterwards", Gaps, gap, busyFrom(51, 99), nil, false},
		{"a moment of a long gap", Gaps, during(50, 70), busyFrom(50, 52), nil, false},
		{"before a drop", Drops, during(50, 50), busyFrom(44, 48), nil, true},
		{"before a local conference", Local, during(50, 99), busyFrom(45, 50), nil, true},
		{"during a local conference", Local, during(50, 99), busyFrom(50, 99), nil, false},
		{"caused by starve", Gaps, gap, busyFrom(40, 60), []fault{starve}, false},
		{"a moment before starve", Gaps, gap, busyFrom(39, 60), []fault{starve}, false},
		{"catching up after starve", Gaps, during(63, 64), busyFrom(60, 66), []fault{starve}, false},
		{"caused by an earlier starve", Gaps, gap, busyFrom(30, 60), []fault{injected("starve", 30, 39), starve}, false},
		{"long after starve", Gaps, during(80, 81), busyFrom(40, 99), []fault{starve}, true},
		{"saturated without starve too", Gaps, gap, busyFrom(0, 99), []fault{starve}, true},
		{"another fault", Gaps, gap, busyFrom(40, 60), []fault{injected("kill", 40, 60)}, true},
	} {
		if got := inconclusive(c.check, c.found, saturation(c.machine, c.faults)); got != c.want {
			t.Errorf("%s: inconclusive is %v", c.name, got)
		}
	}
	for _, check := range []string{Money, Records, Charges, Ledger, Replay, Privacy, Revoked, Focus, Main, Answers, Fencing, Crashes,
		Leftover, Alarm, Changes, Recordings, "a new check"} {
		if inconclusive(check, gap, saturation(busyFrom(0, 99), nil)) {
			t.Errorf("%s is not judged on a saturated machine", check)
		}
	}
}

// The checks of users find both late and forbidden things.
func TestOutcomeOnASaturatedMachine(t *testing.T) {
	type changes = []usersChange
	leak := func(_ *history.Run, e *history.Episode) {
		e.Legs[0].Hears = append(e.Legs[0].Hears, history.Span{Who: 99, From: at(40), To: at(45)})
	}
	fails := func(forbidden bool) usersChange {
		return func(_ *history.Run, e *history.Episode) { e.Steps[9].Failure, e.Steps[9].Forbidden = "no", forbidden }
	}
	for _, c := range []struct {
		name    string
		changes changes
		want    Outcome
	}{
		{"nothing", nil, Passed},
		{"a gap", changes{withGap(0, 40, 42)}, Inconclusive},
		{"a failed step", changes{fails(false)}, Inconclusive},
		{"a forbidden result", changes{fails(true)}, Failed},
		{"a gap and a leak", changes{withGap(0, 40, 42), leak}, Failed},
		{"a gap and a free call", changes{withGap(0, 40, 42), withCharges()}, Failed},
		{"nothing to check", changes{func(r *history.Run, _ *history.Episode) { r.Users = &history.Users{} }}, Failed},
	} {
		run := officeRun(t)
		run.Machine.Samples = busyFrom(-10, 400)
		for _, change := range c.changes {
			change(&run, &run.Users.Episodes[0])
		}
		verdicts := slices.DeleteFunc(All(run, Budgets{}), func(v Verdict) bool { return len(v.Broken) == 0 })
		if got := OutcomeOf(verdicts...); got != c.want || Kept(verdicts) != (c.want == Passed) {
			t.Errorf("%s: outcome %d, want %d: %+v", c.name, got, c.want, verdicts)
		}
	}
}

func TestARunOfStallsIsNoPass(t *testing.T) {
	run := healthy()
	run.Stood = []history.Span{{From: at(0), To: at(100)}}
	for want, samples := range map[Outcome][]history.MachineSample{Failed: nil, Inconclusive: busyFrom(0, 100)} {
		run.Machine.Samples = samples
		if got := OutcomeOf(All(run, Budgets{})...); got != want {
			t.Errorf("outcome %d, want %d", got, want)
		}
	}
}

func TestPaymentsOnASaturatedMachine(t *testing.T) {
	for failure, want := range map[string]Outcome{"503": Inconclusive, "": Failed} {
		run := failedOver()
		run.Machine.Samples = busyFrom(0, 400)
		run.Payments[90].Failure, run.Entries = failure, slices.Delete(run.Entries, 90, 91)
		ledger := slices.DeleteFunc(All(run, Budgets{}), func(v Verdict) bool { return v.Name != Ledger })
		if got := OutcomeOf(ledger...); got != want {
			t.Errorf("an unbooked payment with the failure %q: outcome %d, want %d", failure, got, want)
		}
	}
}
