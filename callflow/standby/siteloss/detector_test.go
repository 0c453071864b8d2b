package siteloss

import (
	"math"
	"testing"
	"time"
)

const usual = Timing(2750 * time.Millisecond)

var t0 = time.Date(2030, 1, 1, 0, 0, 0, 0, time.UTC)

func at(seconds float64) time.Time { return t0.Add(time.Duration(seconds * float64(time.Second))) }

// The site falls silent at 0, and the witnesses are asked twice a second from 1 on.
func TestDetector(t *testing.T) {
	const never = 60
	beating := func(until float64) func(float64, *Evidence) {
		return func(now float64, e *Evidence) { // by a clock that is an hour behind
			e.Heartbeats = map[string]time.Time{"a-1": at(math.Floor((min(now, until)-1)/5)*5 - 3600)}
		}
	}
	for name, c := range map[string]struct {
		witness func(now float64, e *Evidence)
		want    float64
	}{
		"all witnesses abstain":             {func(float64, *Evidence) {}, 6},
		"a third site hears it":             {func(now float64, e *Evidence) { e.Alive = at(now - 0.5) }, never},
		"a third site hears it until 20":    {func(now float64, e *Evidence) { e.Alive = at(min(now, 20)) }, 26},
		"the database has an old beat":      {beating(1), 6},
		"the database gets its beats":       {beating(never), never},
		"the database gets them until 11":   {beating(11), 17.5},
		"the standby site is isolated":      {func(_ float64, e *Evidence) { e.Isolated = true }, never},
		"a restored database has gone back": {func(now float64, e *Evidence) { e.Heartbeats = map[string]time.Time{"a-1": at(-now)} }, 6},
	} {
		var d Detector
		now := 1.0
		for ; now < never; now += 0.5 {
			e := Evidence{Began: at(now), Ended: at(now + 0.1), Alive: t0}
			c.witness(now, &e)
			if d.Lost(e, usual) {
				break
			}
		}
		if now != c.want {
			t.Errorf("%s: lost at %v, want %v", name, now, c.want)
		}
	}
}

func TestAStallOfTheStandbySiteIsNoSilence(t *testing.T) {
	var d Detector
	for _, times := range [][2]float64{{1, 1.5}, {1.5, 21}, {21, 21.5}, {40, 40.5}} {
		if d.Lost(Evidence{Began: at(times[0]), Ended: at(times[1]), Alive: t0}, usual) {
			t.Errorf("lost at %v", times)
		}
	}
}

func TestFencesComeBeforeATakeover(t *testing.T) {
	for d := 2 * time.Second; d <= time.Minute; d += 250 * time.Millisecond {
		if is := Timing(d); is.Takeover()-is.lapse() < 2*time.Second || is.Poll()+PollInterval >= is.lapse() || is.Takeover() <= AliveTime {
			t.Errorf("site-timeout %v: poll %v, lapse %v, takeover %v", d, is.Poll(), is.lapse(), is.Takeover())
		}
	}
}

func TestOnlyASiteThatStopsServingLosesItsFences(t *testing.T) {
	for servesUntil, want := range map[float64]bool{0: false, 1.5: false, 4: true, 20: true} {
		var d Detector
		for now := 1.0; now < 30; now += 0.5 {
			d.Lost(Evidence{Began: at(now), Ended: at(now + 0.1), Alive: at(min(now, 20)), Serving: now < servesUntil}, usual)
		}
		if m := d.Loss(t0, usual); m.PassesFence != want || !m.Stale {
			t.Errorf("SIP answers until %v: %+v", servesUntil, m)
		}
	}
}
