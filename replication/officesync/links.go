package officesync

import (
	"slices"

	"github.com/conclave-voice/conclave/cluster/certs"
)

// redundancy is the number of links that a node chooses within its site, and a gateway between sites.
const redundancy = 2

// health is the result of the last poll of a node.
type health uint8

const (
	untried health = iota
	working
	isolated // it answers, but reaches no other site
	failing
)

// chooseLinks returns the nodes with which self exchanges records, by the rules in the package comment. byAge has all live nodes, the
// oldest first.
func chooseLinks(self certs.Identity, byAge []certs.Identity, healthOf map[certs.Identity]health) (links []certs.Identity) {
	sites, others := map[string][]certs.Identity{}, []string(nil)
	for _, node := range byAge {
		if sites[node.Site] == nil && node.Site != self.Site {
			others = append(others, node.Site)
		}
		sites[node.Site] = append(sites[node.Site], node)
	}
	local := sites[self.Site]
	rank := slices.Index(local, self)
	if rank < 0 { // it is leaving
		return nil
	}
	usable := func(node certs.Identity) bool {
		return healthOf[node] != failing && (healthOf[node] != isolated || len(others) == 0)
	}
	links = firstOrAll(slices.Concat(local[:rank], local[rank+1:]), usable)
	if slices.ContainsFunc(local[:rank], usable) {
		return links
	}
	for _, site := range firstOrAll(others, func(site string) bool { return usable(sites[site][0]) }) {
		for _, node := range sites[site] {
			links = append(links, node)
			if healthOf[node] != failing {
				break
			}
		}
	}
	return links
}

// firstOrAll returns the first candidates if they are usable, and otherwise all.
func firstOrAll[T any](candidates []T, usable func(T) bool) []T {
	first := candidates[:min(redundancy, len(candidates))]
	for _, c := range first {
		if !usable(c) {
			return candidates
		}
	}
	return first
}
