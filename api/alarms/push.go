package alarms

import (
	"fmt"
	"maps"
	"slices"

	"github.com/conclave-voice/conclave/api/v1"
)

// pushAlarms raises one alarm for each gateway that fails.
func pushAlarms(sites []v1.SiteDetail) (list []v1.Alarm) {
	nodes, details := map[string]*affected{}, map[string]string{}
	for _, s := range sites {
		for _, n := range s.Members {
			if n.Carriers == nil {
				continue
			}
			for _, p := range n.Carriers.PushGateways {
				if nodes[p.Gateway] == nil {
					nodes[p.Gateway], details[p.Gateway] = &affected{}, p.Detail
				}
				nodes[p.Gateway].add(n, 1, p.Since)
			}
		}
	}
	for _, name := range slices.Sorted(maps.Keys(nodes)) {
		what := fmt.Sprintf("Push gateway %s fails for %s, so sleeping apps do not ring.", name, nodes[name].names())
		list = append(list, nodes[name].alarm(false, what, "Check its URL and secret. The error: "+details[name])...)
	}
	return list
}
