package traffic

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"time"

	"github.com/conclave-voice/conclave/chaos/model"
	"github.com/conclave-voice/conclave/chaos/scenario"
	"github.com/conclave-voice/conclave/testenv/endpoint"
)

// randomEndpoints are outside parties for a quarter, and else the users of three customers or more. Larger sites have more of them.
func randomEndpoints(s scenario.Scenario, random *rand.Rand) (all []model.Endpoint) {
	var sites []scenario.Site
	for _, site := range s.Sites {
		sites = append(sites, slices.Repeat([]scenario.Site{site}, site.Nodes+1)...)
	}
	outside := s.Users.Random / 4
	customers := max(min(3, (s.Users.Random-outside)/3), s.Users.Random/usersPerCustomer)
	for i := range s.Users.Random {
		e := model.Endpoint{Name: fmt.Sprint("out", i+1), LateOffer: random.IntN(5) == 0, PCMA: random.IntN(3) == 0,
			SessionTimer: random.IntN(4) == 0, EventType: one[uint8](random, 0, 0, 96, 127)}
		kind := one(random, append(slices.Clone(scenario.OutsideKinds), "")...)
		if n := i - outside; n >= 0 {
			e.Customer = customerName(n % customers)
			e.Name, e.Mailbox = fmt.Sprint(e.Customer, n/customers+1), random.IntN(4) == 0
			kind = one(random, append(slices.Clone(scenario.UserKinds), "", endpoint.NAT)...)
			e.Sleeps = n%4 == 3 && kind != endpoint.NAT // lamps behind a NAT need its short registrations after a failover
		}
		if s.Users.OpenOnly {
			kind = ""
		}
		site := one(random, sites...)
		e.Via, e.Node = string(kind), site.Node(1+random.IntN(reachable(site, kind)))
		all = append(all, e)
	}
	return all
}

// usersPerCustomer leaves enough park slots.
const usersPerCustomer = 32

func customerName(n int) string {
	names := []string{"acme", "brio", "cato", "dune"}
	name := names[n%len(names)]
	if n >= len(names) {
		name += string(rune('a' + n/len(names)))
	}
	return name
}

const (
	// tick is the least time between the starts of two episodes, so that they do not begin in a burst.
	tick = 100 * time.Millisecond
	// rest is between two episodes of an endpoint.
	rest = 4 * time.Second
	// rampUp spreads the first episodes.
	rampUp = 10 * time.Second
)

// randomEpisodes keep most endpoints busy until the end.
func randomEpisodes(endpoints []model.Endpoint, lasts time.Duration, random *rand.Rand) (all []model.Episode) {
	byName, freeAt := ByName(endpoints), map[string]time.Duration{}
	for _, e := range endpoints {
		freeAt[e.Name] = time.Duration(random.Int64N(int64(min(rampUp, lasts/4))))
	}
	for at := time.Duration(0); at < lasts; at += tick {
		free := slices.DeleteFunc(slices.Clone(endpoints), func(e model.Endpoint) bool { return freeAt[e.Name] > at })
		if len(free) < max(3, len(endpoints)/4) { // otherwise the same few would meet again and again
			continue
		}
		e := model.Episode{At: at, Steps: randomSteps(byName, castOf(free, random), random), Patient: random.IntN(3) > 0}
		end := at + StepTimes(e)[len(e.Steps)]
		if len(e.Steps) == 0 || end > lasts {
			continue
		}
		for _, name := range e.Parties() {
			freeAt[name] = end + rest
		}
		all = append(all, e)
	}
	return all
}

// castOf picks up to three colleagues, a user of another customer, and two outside parties.
func castOf(free []model.Endpoint, random *rand.Rand) (cast []string) {
	random.Shuffle(len(free), func(i, k int) { free[i], free[k] = free[k], free[i] })
	customer, colleagues, strangers, outside := "", 3, 1, 2
	for _, e := range free {
		left := &outside
		switch {
		case e.IsUser() && (customer == "" || customer == e.Customer):
			customer, left = e.Customer, &colleagues
		case e.IsUser():
			left = &strangers
		}
		*left--
		if *left >= 0 {
			cast = append(cast, e.Name)
		}
	}
	return cast
}

// takes is about how long some steps last.
var takes = map[model.Verb]time.Duration{model.LetsRing: ringTime + 4*time.Second, model.Listens: 8 * time.Second,
	model.Joins: 2 * time.Second, model.Moves: 4 * time.Second, model.Recalls: 4 * time.Second, model.Blocks: 2 * time.Second,
	model.TogglesDND: 2 * time.Second, model.TogglesNight: 2 * time.Second}

// StepTimes estimates when each step begins, and when the last one ends, from the start of the episode.
func StepTimes(e model.Episode) (times []time.Duration) {
	var at time.Duration
	for _, s := range e.Steps {
		at += s.After
		times = append(times, at)
		at += takes[s.Verb] + 300*time.Millisecond
	}
	return append(times, at)
}
