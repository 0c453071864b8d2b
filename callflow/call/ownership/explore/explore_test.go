package explore

import (
	"flag"
	"strings"
	"testing"
	"time"

	"github.com/conclave-voice/conclave/callflow/call/ownership"
)

var (
	chosen = flag.String("schedule", "", "TestSchedules prints the transcript of this schedule")
	deep   = flag.Bool("three-faults", false, "TestAllShortSchedules takes sequences of three faults, for some minutes")
)

func seconds(list ...float64) (durations []time.Duration) {
	for _, s := range list {
		durations = append(durations, time.Duration(s*float64(time.Second)))
	}
	return durations
}

// The gaps put a fault into each phase of the one before: an offer, a takeover and its confirmation, a fence, a migration, a return.
var twoFaults = space{2, seconds(0.25, 0.5, 1, 1.75, 2, 2.25, 3, 4.25, 5.25, 6, 6.25, 6.75, 9, 20.25), durations}

var threeFaults = space{3, seconds(0.5, 2, 4.25, 6.25), seconds(5, 20)}

// plantedFault makes the nodes skip an effect, or misread a fact.
type plantedFault struct {
	drops func(ownership.Effect) bool
	facts func(ownership.Facts) ownership.Facts
}

func transcript(s schedule, planted plantedFault) string {
	w := newWorld(s, planted)
	w.log = &strings.Builder{}
	w.play()
	return s.String() + "\n" + w.log.String()
}

func TestAllShortSchedules(t *testing.T) {
	t.Parallel()
	sp, count := twoFaults, 0
	if *deep {
		sp = threeFaults
	}
	for s := range sp.schedules {
		if count++; newWorld(s, plantedFault{}).play() != "" {
			t.Fatal(transcript(s, plantedFault{}))
		}
	}
	t.Logf("%d schedules", count)
}

// Each of these schedules of three faults needs a rule that no shorter one does.
func TestSchedules(t *testing.T) {
	t.Parallel()
	list := []string{
		"strict: 0s b is down for 20s, 4.25s responses are lost for 5s, 4.75s a1 drains",
		"strict: 0s site a stalls for 5s, 2s the link is cut for 20s, 2.5s responses are lost for 20s",
		"strict: 0s the link is cut for 20s, 4.25s a1 loses its site for 20s, 4.75s the phone holds for 20s",
		"strict: 0s a1 stalls for 20s, 2s a2 loses its site for 20s, 8.25s the phone hangs up",
		"proxied: 0s a1 stalls for 5s, 2s a2 stalls for 5s, 2.5s the phone hangs up",
		"loyal: 0s site a is evacuated, 2s the phone holds for 20s, 2.5s the link is cut for 20s",
		"loyal: 0s site a is evacuated, 6.25s a1 stalls for 5s, 10.5s site a reaches nobody for 5s",
		"proxied: 0s a1 reaches only the phone for 5s, 2s a2 loses its site for 20s, 2.5s the phone sends no RTP for 20s",
		"unordered: 0s a1 loses its site for 5s, 2s a2 loses its site for 20s, 6.25s a1 loses its site for 20s",
		"NAT: 0s site a stalls for 5s, 2s site a is evacuated, 8.25s the phone hangs up",
		"strict: 0s a1 loses its site for 5s, 2s a2 loses its site for 5s, 8.25s the phone hangs up",
		"strict: 0s the link is cut for 20s, 2s requests are late for 5s, 8.25s a1 loses its site for 5s",
		"loyal: 0s a1 loses its site for 20s, 500ms site a is evacuated, 4.75s a2 dies",
		"loyal: 0s a1 reaches only the phone for 20s, 2s a2 stalls for 5s, 6.25s site a reaches nobody for 20s",
		"loyal: 0s site a is evacuated, 500ms a1 stalls for 20s, 4.75s a2 dies",
		"loyal: 0s site a is evacuated, 2s site a reaches nobody for 5s, 8.25s site a reaches nobody for 20s",
		"unordered: 0s site a is evacuated, 500ms b is down for 5s, 6.75s the link is cut for 20s",
		"loyal: 0s a1 drains, 500ms a2 loses its site for 5s, 6.75s site a dies",
		"strict: 0s a1 stalls for 5s, 2s a2 loses its site for 5s, 8.25s a2 stalls for 5s",
	}
	if *chosen != "" {
		list = []string{*chosen}
	}
	for _, text := range list {
		s, err := parseSchedule(text)
		switch {
		case err != nil:
			t.Error(err)
		case newWorld(s, plantedFault{}).play() != "":
			t.Error(transcript(s, plantedFault{}))
		case *chosen != "":
			t.Log(transcript(s, plantedFault{}))
		}
	}
}

func without[E ownership.Effect]() plantedFault {
	return plantedFault{drops: func(e ownership.Effect) bool { _, is := e.(E); return is }}
}

func misreading(change func(*ownership.Facts)) plantedFault {
	return plantedFault{facts: func(f ownership.Facts) ownership.Facts { change(&f); return f }}
}

func TestPlantedFaultsAreFound(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct {
		plantedFault
		violation string
	}{
		"no fence":                  {without[ownership.Fence](), "needless move"},
		"no renewal":                {misreading(func(f *ownership.Facts) { f.Renews = false }), "needless move"},
		"no reassertion":            {without[ownership.Reassert](), "dropped call"},
		"no probe":                  {without[ownership.Probe](), "two streams"},
		"audio is never withheld":   {without[ownership.WithholdAudio](), "two streams"},
		"a lost call is kept":       {without[ownership.Drop](), "two streams"},
		"a checkpoint is kept":      {without[ownership.Discard](), "leak"},
		"the term is not raised":    {without[ownership.RaiseTerm](), "undercharge"},
		"a migration is overlooked": {misreading(func(f *ownership.Facts) { f.Standby.Moved = false }), "two streams"},
		"silence counts as audio":   {misreading(func(f *ownership.Facts) { f.Endpoint.Quiet = 0 }), "two streams"},
	} {
		t.Run(name, func(t *testing.T) {
			for s := range twoFaults.schedules {
				if strings.HasPrefix(newWorld(s, c.plantedFault).play(), c.violation) {
					t.Log(s)
					return
				}
			}
			t.Errorf("no schedule shows a violation of the kind %q", c.violation)
		})
	}
}
