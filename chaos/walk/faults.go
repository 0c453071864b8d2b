package walk

import (
	"slices"
	"time"

	"github.com/conclave-voice/conclave/chaos/scenario"
	"github.com/conclave-voice/conclave/testenv/wan"
)

// upgrading is how long the upgrade of a site takes at most: its nodes have no other fault meanwhile.
const upgrading = time.Minute

func (w *walker) faults(lasts time.Duration) (all []scenario.Step) {
	w.outageAt = w.between(calm, max(calm, lasts*2/3))
	for at := calm; at < w.ends-time.Second; at += w.between(2*time.Second, 25*time.Second) {
		all = append(all, w.step(at))
	}
	return all
}

// step returns the next fault. Half are short, because the recovery may do more harm than those.
func (w *walker) step(at time.Duration) scenario.Step {
	s := scenario.Step{At: at, For: one(w, w.between(time.Second, 5*time.Second), w.between(3*time.Second, 30*time.Second))}
	site := w.siteOf(one(w, scenario.Scenario{Sites: w.sites}.Nodes()...))
	if w.endpoints == 0 {
		site = w.sites[0] // a caller of another site makes pauses
	}
	if at >= max(w.outageAt, w.free[site.Name]) {
		return w.outage(at, site)
	}
	node := site.Node(1 + w.random.IntN(site.Nodes))
	aimed, isAimed := w.aim(at)
	if isAimed {
		s.At, s.Aim, node, site = aimed.at, aimed.Aim, aimed.node, w.siteOf(aimed.node)
	}
	if w.random.IntN(5) < 3 && s.At >= w.free[site.Name] {
		w.breakNodes(&s, site, node)
	} else if s.Fault = w.ofLinks(); isAimed {
		s.Fault = scenario.Fault{Kind: scenario.Cut, On: []string{site.Name, w.otherThan(site).Name}}
	}
	s.For = min(s.For, w.ends-s.At)
	if !s.Lasts() {
		s.For = 0
	}
	return s
}

func (w *walker) siteOf(node string) scenario.Site {
	return w.sites[slices.IndexFunc(w.sites, func(s scenario.Site) bool { return s.Name == scenario.SiteOf(node) })]
}

func (w *walker) otherThan(site scenario.Site) scenario.Site {
	return one(w, slices.DeleteFunc(slices.Clone(w.sites), func(s scenario.Site) bool { return s == site })...)
}

// outage takes down the majority of a site's nodes until callers give up.
func (w *walker) outage(at time.Duration, site scenario.Site) scenario.Step {
	nodes := scenario.Scenario{Sites: []scenario.Site{site}}.Nodes()
	w.random.Shuffle(len(nodes), func(i, k int) { nodes[i], nodes[k] = nodes[k], nodes[i] })
	s := scenario.Step{At: at, For: min(w.between(20*time.Second, 40*time.Second), w.ends-at)}
	s.Fault = scenario.Fault{Kind: one(w, scenario.Kill, scenario.Kill, scenario.Freeze), On: nodes[:site.Nodes/2+1]}
	w.free[site.Name], w.outageAt = at+s.For+2*calm, at+w.between(4*time.Minute, 8*time.Minute)
	return s
}

// breakNodes hits a node of a site.
func (w *walker) breakNodes(s *scenario.Step, site scenario.Site, node string) {
	kinds := []scenario.Kind{scenario.Kill, scenario.Kill, scenario.PowerCut, scenario.Freeze, scenario.Freeze, scenario.Stop}
	if site.Nodes > 1 && s.Aim.Verb == "" {
		kinds = append(kinds, scenario.Drain, scenario.Upgrade, scenario.Starve, scenario.Disk, scenario.Names, scenario.Expire, scenario.Part)
	}
	s.Fault = scenario.Fault{Kind: one(w, kinds...), On: []string{node}}
	other := site.Node(1 + (slices.Index(scenario.Scenario{Sites: []scenario.Site{site}}.Nodes(), node)+1)%site.Nodes)
	switch s.Kind {
	case scenario.Part:
		s.On, s.OneWay = []string{node, other}, w.random.IntN(2) == 0
	case scenario.Upgrade:
		s.On = []string{site.Name}
	case scenario.Drain:
		s.On = []string{one(w, site.Name, node, node, node)}
	case scenario.Kill:
		s.NewDisk = site.Nodes > 1 && w.random.IntN(4) == 0
	case scenario.Starve:
		s.To = float64(1+w.random.IntN(5)) / 10
	case scenario.Names:
		*one(w, &s.Failing, &s.Silent) = true
	case scenario.Disk:
		*one(w, &s.Full, &s.ReadOnly, &s.Failing) = true
		if w.random.IntN(2) == 0 {
			s.Full, s.ReadOnly, s.Failing, s.Slow = false, false, false, 200*time.Millisecond
		}
	}
	w.free[site.Name] = s.At + s.For + calm
	switch {
	case s.Kind == scenario.Upgrade:
		w.free[site.Name] = s.At + upgrading
	case s.Aim.Verb != "":
		w.free[site.Name] += scenario.AimTime
	}
}

// ofLinks returns a fault of links between sites or to the database, or a key rotation.
func (w *walker) ofLinks() scenario.Fault {
	f := scenario.Fault{Kind: one(w, scenario.Cut, scenario.Cut, scenario.Cut, scenario.Impair, scenario.Impair, scenario.Flap,
		scenario.Trouble, scenario.RotateKeys, scenario.Forget)}
	switch f.Kind {
	case scenario.RotateKeys:
		return f
	case scenario.Trouble:
		return one(w, scenario.Fault{Kind: f.Kind, Slow: 300 * time.Millisecond}, scenario.Fault{Kind: f.Kind, Refuse: true},
			scenario.Fault{Kind: f.Kind, Conflict: 0.2, Doubt: 0.1})
	}
	places := []string{scenario.Database}
	for _, site := range w.sites {
		places = append(places, site.Name)
	}
	w.random.Shuffle(len(places), func(i, k int) { places[i], places[k] = places[k], places[i] })
	f.On = places[:one(w, 1, 2, 2, 2)]
	if f.Kind == scenario.Forget {
		return f
	}
	f.OneWay = len(f.On) == 2 && w.random.IntN(3) == 0
	if !slices.Contains(f.On, scenario.Database) && w.random.IntN(3) == 0 {
		f.Only = one(w, "rtp", "sip", "rpc", "gossip")
	}
	switch f.Kind {
	case scenario.Flap:
		f.Every = w.between(time.Second, 8*time.Second)
	case scenario.Impair:
		narrow := wan.Impairment{Rate: 512_000}
		narrow.Rate += narrow.Rate / 16 * int64(w.endpoints) // for the audio of the users' calls between sites
		f.Does = one(w,
			wan.Impairment{Delay: 150 * time.Millisecond, Jitter: 30 * time.Millisecond},
			wan.Impairment{Loss: float64(1+w.random.IntN(30)) / 100},
			wan.Impairment{Duplicate: 0.05, Reorder: 0.05, Jitter: 10 * time.Millisecond},
			narrow, wan.Impairment{MaxPacket: 1000})
	}
	return f
}
