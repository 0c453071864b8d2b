package journey

import (
	"errors"
	"testing"
	"time"

	"github.com/conclave-voice/conclave/sites"
	"github.com/conclave-voice/conclave/store"
)

var (
	here       = store.Place{Site: "s", Node: "a"}
	near       = store.Place{Site: "s", Node: "b"}
	third      = store.Place{Site: "s", Node: "c"}
	remote     = store.Place{Site: "t", Node: "a"}
	errProblem = errors.New("something went wrong")
)

// transcript feeds events to a Journey, and checks its steps.
type transcript struct {
	*testing.T
	journey Journey
	now     time.Time
	step    Step
}

func begin(t *testing.T, returns bool) *transcript {
	j := &transcript{T: t, now: time.Unix(1000, 0)}
	j.journey.Here = here
	j.journey.Begin(j.now, returns)
	j.step = j.journey.Next(j.now)
	j.want(Locate, store.Place{})
	return j
}

func (j *transcript) want(k Kind, node store.Place) {
	j.Helper()
	if j.step.Kind != k || k != Wait && k != Refuse && j.step.Where.Focus != node {
		j.Errorf("the next step is %s %s, %v; want %s %s", j.step.Kind, j.step.Where.Focus, j.step.Err, k, node)
	}
}

func (j *transcript) located(node store.Place) *transcript {
	j.step = j.journey.Located(j.now, sites.Assignment{Focus: node}, false, nil)
	return j
}

// later makes the next attempt.
func (j *transcript) later(d time.Duration) *transcript {
	j.now = j.now.Add(d)
	j.step = j.journey.Next(j.now)
	return j
}

func (j *transcript) failed(f Failure) *transcript {
	j.step = j.journey.Failed(j.now, f, errProblem)
	return j
}

// A new caller tries again for a while, and longer where a conference has just ended.
func TestNewCaller(t *testing.T) {
	for _, c := range []struct {
		failure Failure
		after   time.Duration
		want    Kind
	}{
		{Transient, joinTime, Wait}, {Transient, joinTime + time.Second, Refuse},
		{Ended, 2 * joinTime, Wait}, {Ended, 2*joinTime + time.Second, Refuse},
		{Final, 0, Refuse}, {Taken, 0, Leave},
	} {
		j := begin(t, false)
		j.later(c.after).located(near).want(Enter, near)
		j.failed(c.failure).want(c.want, store.Place{})
		if j.step.Slow {
			t.Error("a new caller is told that it is moved")
		}
	}
}

// A conference that has ended is not entered again; and nothing is done before it is due.
func TestConferenceHasEnded(t *testing.T) {
	j := begin(t, true)
	j.located(near).failed(Ended).want(Wait, store.Place{})
	j.later(pause-1).want(Wait, store.Place{})
	j.later(1).want(Locate, near)
}

// A caller returns twice to a lost focus that responds, and then bypasses it.
func TestSilentNode(t *testing.T) {
	j := begin(t, true)
	for range maxReturns {
		j.journey.Lost(near, j.now)
		j.journey.Begin(j.now, true)
		j.later(0).located(near).want(Ping, near)
		j.step = j.journey.Pinged(j.now, false, false)
		j.want(Wait, store.Place{})
		j.later(pause).located(near)
		j.step = j.journey.Pinged(j.now, true, true)
		j.want(Enter, near)
		j.journey.Returned(near, j.now)
		j.now = j.now.Add(time.Second)
	}
	j.journey.Lost(near, j.now)
	j.located(near).want(Around, near)
	j.step = j.journey.Found(j.now, sites.Assignment{Focus: third}, nil)
	j.want(Enter, third)

	j.located(near)
	j.step = j.journey.Found(j.now, sites.Assignment{}, errProblem) // without a bypass it returns, if the node responds
	j.want(Ping, near)
	j.step = j.journey.Pinged(j.now, true, true)
	j.want(Enter, near)
	j.now = j.now.Add(returnTime + time.Second)
	j.journey.Begin(j.now, true)
	j.located(near)
	j.step = j.journey.Found(j.now, sites.Assignment{}, errProblem)
	j.want(Refuse, store.Place{})
}

// Only this node has lost a node of its site, so the conference moves.
func TestPartitionedNode(t *testing.T) {
	j := begin(t, true)
	j.journey.Lost(near, j.now)
	j.located(near)
	j.step = j.journey.Pinged(j.now, false, true)
	j.want(Wait, store.Place{})
	j.later(partitionTime).located(near)
	j.step = j.journey.Pinged(j.now, false, true)
	j.want(Around, near)
}

// One loss is enough if other callers have failed to reach a node of another site.
func TestSuspectNode(t *testing.T) {
	j := begin(t, true)
	j.step = j.journey.Located(j.now, sites.Assignment{Focus: remote}, true, nil)
	j.want(Ping, remote)
	j.journey.Lost(remote, j.now)
	j.step = j.journey.Located(j.now, sites.Assignment{Focus: remote}, true, nil)
	j.want(Around, remote)
}

// The delay is announced once.
func TestCallerIsTold(t *testing.T) {
	j := begin(t, true)
	for attempt := 1; attempt < 5; attempt++ {
		j.later(pause).located(near).failed(Transient)
		if j.step.Slow != (attempt == 2) {
			t.Errorf("after attempt %d: told is %t", attempt, j.step.Slow)
		}
	}
}

// Returns to one node count as consecutive until its audio has been stable, or another node is lost.
func TestReturnsInARow(t *testing.T) {
	j := Journey{Here: here}
	now := time.Unix(1000, 0)
	lost := func(node store.Place, after time.Duration, want int) {
		t.Helper()
		now = now.Add(after)
		j.Lost(node, now)
		if s := j.setback.Get(); s.times != want || s.from != node {
			t.Errorf("%+v, want %d times %v", s, want, node)
		}
	}
	lost(near, 0, 1)
	j.Returned(near, now)
	lost(near, 2*time.Second, 2)
	j.Returned(near, now)
	lost(near, 2*time.Second, 3)
	j.Returned(third, now) // it continues elsewhere
	lost(third, 2*time.Second, 1)
	j.Returned(third, now)
	lost(third, steadyTime, 1)
	j.Returned(near, now)
	lost(third, time.Second, 1) // it was never back

	j.suspect(near, now) // others have lost it
	lost(near, time.Second, maxReturns+1)
	j.suspect(near, now)
	lost(near, time.Second, maxReturns+2)
}

func TestInterruptionsAddUpOnlyWithoutAudio(t *testing.T) {
	for audio, want := range map[time.Duration]Kind{0: Refuse, 2 * time.Second: Ping} {
		j := begin(t, true)
		for range 10 {
			j.journey.Returned(remote, j.now)
			j.journey.Lost(remote, j.now.Add(4*time.Second))
			j.journey.Heard(j.now.Add(audio))
			j.now = j.now.Add(12 * time.Second)
		}
		j.journey.Begin(j.now, true)
		j.located(remote).want(Around, remote)
		j.step = j.journey.Found(j.now, sites.Assignment{}, errProblem)
		j.want(want, remote)
	}
}

func TestANewCallerWaitsOnceForItsProbe(t *testing.T) {
	if j := begin(t, true).located(here); j.journey.AwaitsFailover(j.now, Doubt{Silent: true}) {
		t.Error("a caller who has lost its conference waits")
	}
	j := begin(t, false).located(here)
	if !j.journey.AwaitsFailover(j.now, Doubt{Silent: true}) {
		t.Fatal("a new caller does not wait")
	}
	j.later(probeTime/2).want(Wait, store.Place{})
	j.later(probeTime/2).located(here).want(Enter, here)
	if j.journey.AwaitsFailover(j.now, Doubt{Silent: true}) {
		t.Error("it waits again")
	}
}

func TestANewCallerOutwaitsASlowTakeover(t *testing.T) {
	if j := begin(t, true).located(here); j.journey.AwaitsFailover(j.now, Doubt{TakeoverWithin: time.Second}) {
		t.Error("a caller who has lost its conference waits")
	}
	j := begin(t, false)
	for range 2 * joinTime / pause {
		if !j.located(here).journey.AwaitsFailover(j.now, Doubt{TakeoverWithin: 2 * joinTime}) {
			t.Fatal("a new caller does not wait")
		}
		j.later(pause)
	}
	if j.journey.AwaitsFailover(j.now, Doubt{TakeoverWithin: 2 * joinTime}) {
		t.Error("it waits on, at a node that loses its leader again and again")
	}
	if step := j.journey.Failed(j.now, Transient, errStillSilent); step.Kind != Wait {
		t.Errorf("its first failure leads to %s", step.Kind)
	}
}
