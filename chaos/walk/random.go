package walk

import (
	"cmp"
	"fmt"
	"math/rand/v2"
	"slices"
	"time"

	"github.com/conclave-voice/conclave/chaos/history"
	"github.com/conclave-voice/conclave/chaos/scenario"
	"github.com/conclave-voice/conclave/chaos/traffic"
	"github.com/conclave-voice/conclave/testenv/wan"
)

// calm is how long nothing is broken at the beginning and at the end.
const calm = 10 * time.Second

// walker is on its way through a scenario.
type walker struct {
	random    *rand.Rand
	sites     []scenario.Site
	endpoints int
	ends      time.Duration            // by when all faults are mended
	free      map[string]time.Duration // from when on the nodes of a site may have another fault
	outageAt  time.Duration            // from when on a site may lose its quorum
	targets   []target
}

// Size is that of a random scenario.
type Size struct {
	Lasts     time.Duration
	Endpoints int   // of random users; 0: there are none
	Nodes     []int // of two or more sites
	// ServiceAddresses is nil if the seed decides.
	ServiceAddresses *bool
	// StandbySites turns those on, and makes every fault of nodes or links one of a whole site.
	StandbySites bool
}

// Random is the scenario of a seed. It has all of the menu but wrong clocks, for which the program must be built in another way. Links,
// sites and the database may have several faults at once, but the nodes of one site only one at a time. About every five minutes a
// site loses its quorum.
func Random(seed uint64, size Size) scenario.Scenario {
	w := &walker{random: rand.New(rand.NewPCG(seed, 0)), endpoints: size.Endpoints, ends: size.Lasts - calm, free: map[string]time.Duration{}}
	s := scenario.Scenario{
		Name: fmt.Sprintf("random-%d", seed), Shows: fmt.Sprintf("A random walk over the fault menu, from seed %d.", seed),
		WAN: wan.Impairment{Delay: 20 * time.Millisecond}, Servers: scenario.Servers{Replica: "b"}, Payments: 3 * time.Second,
		StandbySites: size.StandbySites, Pace: 5, Lasts: size.Lasts, Expect: scenario.Expect{Rest: 3 * time.Minute},
	}
	w.addCluster(&s, size)
	if size.Endpoints > 0 {
		s.Users = scenario.Users{Random: size.Endpoints, Prices: 20 * time.Second}
		w.targets = targetsOf(traffic.Generate(s, seed))
	}
	if size.StandbySites {
		s.WAN.Delay, s.Faults = 40*time.Millisecond, w.siteFaults()
	} else {
		s.Faults = w.faults(size.Lasts)
	}
	w.addFailovers(&s)
	slices.SortStableFunc(s.Faults, func(a, b scenario.Step) int { return cmp.Compare(a.At, b.At) })
	return s
}

// addCluster gives half of the seeds service addresses.
func (w *walker) addCluster(s *scenario.Scenario, size Size) {
	var red, blue []scenario.Party
	var from scenario.Access
	if size.StandbySites { // a caller in one site's network would need the link to the site that has taken its call
		from.From = scenario.Public
	}
	for i, n := range size.Nodes {
		site := scenario.Site{Name: string(rune('a' + i)), Nodes: n}
		s.Sites, blue = append(s.Sites, site), append(blue, scenario.Party{Count: 1, Role: history.Speaker, Site: site.Name, Access: from})
		red = append(red, scenario.Party{Count: max(1, 2-i/2), Role: history.Speaker, Site: site.Name, Access: from})
	}
	s.ServiceAddresses = w.random.IntN(2) == 0
	if size.ServiceAddresses != nil {
		s.ServiceAddresses = *size.ServiceAddresses
	}
	if s.ServiceAddresses {
		s.Expect.After = map[scenario.Kind]time.Duration{}
		for _, kind := range []scenario.Kind{scenario.Kill, scenario.PowerCut, scenario.Freeze, scenario.Disk, scenario.Part, scenario.Expire} {
			s.Expect.After[kind] = addressLease
		}
	}
	w.sites, s.Rooms = s.Sites, []scenario.Room{
		{Name: "red", Home: "a", Callers: red, Times: 1},
		{Name: "blue", Home: "b", Callers: blue, Record: true, Times: 1, Shortest: 10 * time.Second, Longest: 30 * time.Second},
	}
	if w.endpoints == 0 {
		s.Rooms[0].Pauses = pauses(4, w.ends)
	}
}

// addressLease is how long a service address takes to leave a node that is lost, with what the calls need then.
const addressLease = 6 * time.Second

// pauses has a caller mute and hold by turns. Its own node must not fail: keys to a dead node are lost.
func pauses(caller int, until time.Duration) (all []scenario.Pause) {
	const every, each = 25 * time.Second, 5 * time.Second
	for at := calm; at+each < until; at += every {
		all = append(all, scenario.Pause{At: at, For: each, Caller: caller, Hold: len(all)%2 == 1})
	}
	return all
}

// between is a time in whole seconds.
func (w *walker) between(least, most time.Duration) time.Duration {
	return least + time.Duration(w.random.Int64N(int64((most-least)/time.Second)+1))*time.Second
}

func one[T any](w *walker, of ...T) T { return of[w.random.IntN(len(of))] }
