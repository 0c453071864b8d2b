package walk

import (
	"time"

	"github.com/conclave-voice/conclave/chaos/scenario"
)

// siteFaults kill or freeze a whole site, or cut it off from the others while its callers still reach it. They follow one another,
// because a standby site promises nothing in a second fault.
func (w *walker) siteFaults() (all []scenario.Step) {
	for at := 2 * calm; at < w.ends-calm; {
		site := one(w, w.sites...)
		s := scenario.Step{At: at, For: min(one(w, w.between(2*time.Second, 8*time.Second), 2*calm, w.between(calm, 25*time.Second)), w.ends-at)}
		s.Fault = scenario.Fault{Kind: one(w, scenario.Kill, scenario.Kill, scenario.Freeze, scenario.Cut, scenario.Cut, scenario.Flap)}
		s.On = []string{site.Name}
		if s.Kind == scenario.Cut || s.Kind == scenario.Flap {
			all = append(all, w.isolate(s, site)...)
		} else {
			all = append(all, s)
		}
		at += s.For + w.between(2*calm, 4*calm)
	}
	return all
}

// isolate does a fault to a site's links to all others, and perhaps to the database.
func (w *walker) isolate(s scenario.Step, site scenario.Site) (all []scenario.Step) {
	s.OneWay = w.random.IntN(3) == 0
	if s.Kind == scenario.Flap {
		s.Every = w.between(time.Second, 8*time.Second)
	}
	others := one(w, nil, []string{scenario.Database})
	for _, other := range w.sites {
		if other != site {
			others = append(others, other.Name)
		}
	}
	for _, other := range others {
		s.On = []string{site.Name, other}
		all = append(all, s)
	}
	return all
}
