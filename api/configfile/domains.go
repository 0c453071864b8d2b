package configfile

import "github.com/conclave-voice/conclave/store"

// qualifyUsers lets a file write 101 for a user in its customer's SIP domain. A user from before the domain keeps its name.
func (s *session) qualifyUsers(p plan) {
	type user struct{ customer, name string }
	domains, stored := map[string]string{}, map[user]bool{}
	for _, o := range s.state.all {
		switch o.kind.key {
		case customersKey:
			domains[o.values.text("name")] = o.values.text("domain")
		case usersKey:
			stored[user{s.describe(o).Customer, o.values.text("username")}] = true
		}
	}
	for k, entries := range p.entries {
		for _, f := range k.fields {
			if f.refers != usersKey && (k.key != usersKey || f.key != "username") {
				continue
			}
			for _, e := range entries {
				name := e.given.text(f.key)
				if name == "" || e.customer == nil || stored[user{e.customerName(), name}] {
					continue
				}
				domain, given := e.customer.given["domain"].(string)
				if !given {
					domain = domains[e.customerName()]
				}
				e.given[f.key] = store.QualifiedName(name, domain)
				if store.FoldDomain(e.given.text("realm")) == domain {
					delete(e.given, "realm")
				}
			}
		}
	}
}
