package traffic

import (
	"fmt"
	"math/rand/v2"
	"time"

	"github.com/conclave-voice/conclave/chaos/model"
	"github.com/conclave-voice/conclave/chaos/scenario"
	"github.com/conclave-voice/conclave/testenv/endpoint"
)

// Load returns the plan of a scenario's load. Its calls are spread evenly over the run; the sites take turns, and so do the entries of
// the mix. number leads into the nth room.
func Load(s scenario.Scenario, seed uint64, number func(nth int) string) (p Plan) {
	mix := s.Load.Via
	if len(mix) == 0 {
		mix = []scenario.Access{{}}
	}
	var turns [][]string // the gateways of a site and an entry: one for each node
	for i, a := range mix {
		for _, site := range s.Sites {
			var gateways []string
			for n := range reachable(site, a.Via) {
				e := model.Endpoint{Name: fmt.Sprintf("load%d-%s", i+1, site.Node(n+1)), Node: site.Node(n + 1),
					Via: string(a.Via), From: a.From, Bulk: true}
				p.Endpoints, gateways = append(p.Endpoints, e), append(gateways, e.Name)
			}
			turns = append(turns, gateways)
		}
	}
	random, calls := rand.New(rand.NewPCG(seed, 0)), max(int(s.Load.Rate*s.Lasts.Seconds()), 1)*len(s.Sites)
	for i := range calls {
		gateway := one(random, turns[i%len(turns)]...)
		p.Episodes = append(p.Episodes, model.Episode{At: time.Duration(i) * (s.Lasts / time.Duration(calls)), Certain: true,
			Steps: []model.Step{
				{Actor: gateway, Verb: model.Calls, Target: number(random.IntN(s.Load.Rooms))},
				{Actor: gateway, Verb: model.HangsUp, After: s.Load.Stay},
			}})
	}
	return p
}

// reachable counts the first nodes of a site that an endpoint of a kind can call.
func reachable(site scenario.Site, kind endpoint.Kind) int {
	if kind == endpoint.Trunk {
		return min(2, site.Nodes)
	}
	return site.Nodes
}
