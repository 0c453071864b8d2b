package traffic

import (
	"cmp"
	"math/rand/v2"
	"slices"
	"time"

	"github.com/conclave-voice/conclave/chaos/model"
	"github.com/conclave-voice/conclave/chaos/scenario"
)

// Plan is the users' day.
type Plan struct {
	Endpoints []model.Endpoint
	Episodes  []model.Episode // in the order of their times
	Changes   []PriceChange
}

// PriceChange is an operator's change of a customer's tariff.
type PriceChange struct {
	At        time.Duration
	Customer  string
	Service   model.Service
	PerMinute int64 // in millionths
}

// PriceUnit divides all prices, so that a second costs whole ten-thousandths and no amount is rounded.
const PriceUnit = 6000

// Generate returns the plan of a scenario's users and office.
func Generate(s scenario.Scenario, seed uint64) Plan {
	u := WriteOut(s, seed)
	p := Plan{Endpoints: slices.Clone(u.Endpoints), Episodes: slices.Clone(u.Episodes)}
	p.Changes = priceChanges(p.Customers(), u.Prices, s.Lasts, rand.New(rand.NewPCG(seed, 2)))
	for _, day := range s.Office {
		p.addDay(day)
	}
	slices.SortStableFunc(p.Episodes, func(a, b model.Episode) int { return cmp.Compare(a.At, b.At) })
	return p
}

// WriteOut returns a scenario's users with their endpoints and episodes, also if they are random.
func WriteOut(s scenario.Scenario, seed uint64) scenario.Users {
	u := s.Users
	if u.Random > 0 {
		random := rand.New(rand.NewPCG(seed, 1))
		u.Endpoints = randomEndpoints(s, random)
		withMobile, others := addMobile(u.Endpoints, s.Lasts, random)
		emergencies, others := addEmergency(u.Endpoints, others, s.Lasts, random)
		u.Episodes, u.Random = slices.Concat(randomEpisodes(others, s.Lasts, random), withMobile, emergencies), 0
		slices.SortStableFunc(u.Episodes, func(a, b model.Episode) int { return cmp.Compare(a.At, b.At) })
	}
	return u
}

// Customers are the names of all.
func (p Plan) Customers() (names []string) {
	for _, e := range p.Endpoints {
		if e.IsUser() && !slices.Contains(names, e.Customer) {
			names = append(names, e.Customer)
		}
	}
	return names
}

// ByName indexes endpoints.
func ByName(endpoints []model.Endpoint) map[string]model.Endpoint {
	all := map[string]model.Endpoint{}
	for _, e := range endpoints {
		all[e.Name] = e
	}
	return all
}

// RingTime is how long a customer's phones ring before the mailbox answers.
func RingTime(customer string) time.Duration {
	if customer == officeCustomer {
		return 3 * time.Second
	}
	return ringTime
}

const ringTime = 8 * time.Second

// priceChanges stay below the highest price that an account allows by default.
func priceChanges(customers []string, every, lasts time.Duration, random *rand.Rand) (all []PriceChange) {
	for at := every; every > 0 && len(customers) > 0 && at < lasts; at += every {
		all = append(all, PriceChange{at, one(random, customers...), one(random, model.Services...), PriceUnit * (1 + random.Int64N(80))})
	}
	return all
}

func one[T any](random *rand.Rand, of ...T) T { return of[random.IntN(len(of))] }
