package scenario

import (
	"fmt"
	"maps"
	"slices"

	"github.com/conclave-voice/conclave/testenv/wan"
)

// There is a site that is there already, and the names of its nodes.
type There struct {
	Name  string
	Nodes []string
}

// Fit has the scenario be about sites that are there: its first site becomes the first of
// them, and so on, and its WAN theirs. They may have more nodes.
func (s Scenario) Fit(there []There) (Scenario, error) {
	if len(there) < len(s.Sites) {
		return s, fmt.Errorf("scenario %s needs %d sites, and there are %d", s.Name, len(s.Sites), len(there))
	}
	if slices.ContainsFunc(s.Faults, func(f Step) bool { return slices.Contains(f.On, Public) }) {
		return s, fmt.Errorf("scenario %s has a fault at %s, which needs a lab: run it without --inventory", s.Name, Public)
	}
	names := map[string]string{Database: Database}
	fitted := make([]Site, len(s.Sites))
	for i, site := range s.Sites {
		if len(there[i].Nodes) < site.Nodes {
			return s, fmt.Errorf("scenario %s needs %d nodes at its site %s, and %s has %d", s.Name, site.Nodes, site.Name, there[i].Name, len(there[i].Nodes))
		}
		names[site.Name] = there[i].Name
		for n := range site.Nodes {
			names[site.Node(n+1)] = there[i].Nodes[n]
		}
		fitted[i] = Site{there[i].Name, len(there[i].Nodes)}
	}
	rename := func(list []string) []string {
		list = slices.Clone(list)
		for i, name := range list {
			if part, _ := PartOf(name); part == "" {
				list[i] = names[name]
			}
		}
		return list
	}
	s.Sites, s.WAN, s.ServiceAddresses = fitted, wan.Impairment{}, false
	s.Rooms, s.Faults = slices.Clone(s.Rooms), slices.Clone(s.Faults)
	for i := range s.Rooms {
		r := &s.Rooms[i]
		r.Home, r.Callers = names[r.Home], slices.Clone(r.Callers)
		for k := range r.Callers {
			r.Callers[k].Site = names[r.Callers[k].Site]
			r.Callers[k].Access = Access{From: names[r.Callers[k].Access.From]}
		}
	}
	s.Load.Via = slices.Clone(s.Load.Via)
	for i, a := range s.Load.Via {
		s.Load.Via[i] = Access{From: names[a.From]}
	}
	s.Office = slices.Clone(s.Office)
	for i, d := range s.Office {
		s.Office[i].Phones = maps.Clone(d.Phones)
		for party, node := range d.Phones {
			s.Office[i].Phones[party] = names[node]
		}
	}
	s.Users.Endpoints = slices.Clone(s.Users.Endpoints)
	for i, e := range s.Users.Endpoints {
		s.Users.Endpoints[i].Node, s.Users.Endpoints[i].Via = names[e.Node], ""
	}
	s.Users.OpenOnly = s.HasUsers()
	for i := range s.Faults {
		s.Faults[i].On = rename(s.Faults[i].On)
	}
	s.Servers.Primary, s.Servers.Replica = names[s.Servers.Primary], names[s.Servers.Replica]
	s.Expect.Lost = rename(s.Expect.Lost)
	return s, nil
}
