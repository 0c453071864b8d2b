package standby

import (
	"math"
	"testing"
	"time"
)

const usual = timing(2750 * time.Millisecond)

var t0 = time.Date(2030, 1, 1, 0, 0, 0, 0, time.UTC)

func at(seconds float64) time.Time { return t0.Add(time.Duration(seconds * float64(time.Second))) }

// The site falls silent at 0, and the witnesses are asked twice a second from 1 on.
func TestDetector(t *testing.T) {
	const never = 60
	beating := func(until float64) func(float64, *evidence) {
		return func(now float64, e *evidence) { // by a clock that is an hour behind
			e.heartbeats = map[string]time.Time{"a-1": at(math.Floor((min(now, until)-1)/5)*5 - 3600)}
		}
	}
	for name, c := range map[string]struct {
		witness func(now float64, e *evidence)
		want    float64
	}{
		"all witnesses abstain":             {func(float64, *evidence) {}, 6},
		"a third site hears it":             {func(now float64, e *evidence) { e.alive = at(now - 0.5) }, never},
		"a third site hears it until 20":    {func(now float64, e *evidence) { e.alive = at(min(now, 20)) }, 26},
		"the database has an old beat":      {beating(1), 6},
		"the database gets its beats":       {beating(never), never},
		"the database gets them until 11":   {beating(11), 17.5},
		"the standby site is isolated":      {func(_ float64, e *evidence) { e.isolated = true }, never},
		"a restored database has gone back": {func(now float64, e *evidence) { e.heartbeats = map[string]time.Time{"a-1": at(-now)} }, 6},
	} {
		var d detector
		now := 1.0
		for ; now < never; now += 0.5 {
			e := evidence{began: at(now), ended: at(now + 0.1), alive: t0}
			c.witness(now, &e)
			if d.lost(e, usual) {
				break
			}
		}
		if now != c.want {
			t.Errorf("%s: lost at %v, want %v", name, now, c.want)
		}
	}
}

func TestAStallOfTheStandbySiteIsNoSilence(t *testing.T) {
	var d detector
	for _, times := range [][2]float64{{1, 1.5}, {1.5, 21}, {21, 21.5}, {40, 40.5}} {
		if d.lost(evidence{began: at(times[0]), ended: at(times[1]), alive: t0}, usual) {
			t.Errorf("lost at %v", times)
		}
	}
}

func TestFencesComeBeforeATakeover(t *testing.T) {
	for d := 2 * time.Second; d <= time.Minute; d += 250 * time.Millisecond {
		if is := timing(d); is.takeover()-is.lapse() < 2*time.Second || is.poll()+pollInterval >= is.lapse() || is.takeover() <= aliveTime {
			t.Errorf("site-timeout %v: poll %v, lapse %v, takeover %v", d, is.poll(), is.lapse(), is.takeover())
		}
	}
}

func TestOnlyASiteThatStopsServingLosesItsFences(t *testing.T) {
	for servesUntil, want := range map[float64]bool{0: false, 1.5: false, 4: true, 20: true} {
		var d detector
		for now := 1.0; now < 30; now += 0.5 {
			d.lost(evidence{began: at(now), ended: at(now + 0.1), alive: at(min(now, 20)), serving: now < servesUntil}, usual)
		}
		if m := d.migration("a", t0, usual); m.PassesFence != want || !m.Stale {
			t.Errorf("SIP answers until %v: %+v", servesUntil, m)
		}
	}
}
