package sheets

import (
	"cmp"
	"context"
	"fmt"
	"slices"

	"github.com/conclave-voice/conclave/api/internal/problem"
	"github.com/conclave-voice/conclave/store"
)

// Placement says which user a name means within an account's customer.
type Placement struct {
	Username string // qualified, if the user is in the Domain
	Domain   string // the customer's; may be empty
}

// placeUsers gives the rows the names that their users have in their customers' SIP domains. A list for one account may be the table
// of a server with many domains; it loses the rows of the others, whose users must not call at that account's cost.
func (im Importer) placeUsers(ctx context.Context, p *plan) error {
	places := map[*step]Placement{}
	err := im.Target.Draft(ctx, func(ctx context.Context, d Draft) (fatal error) {
		for _, s := range p.steps {
			if s.Name() == "" || s.Cell("account") == "" {
				continue
			}
			place, err := d.Place(ctx, s.Row)
			if err == nil {
				places[s] = place
			}
			_, err = im.classify(err) // the row's own request meets the same rejection
			fatal = cmp.Or(fatal, err)
		}
		return fatal
	})
	if err != nil {
		return err
	}
	several, lines := p.hasSeveralDomains(), map[[2]string]int{}
	p.steps = slices.DeleteFunc(p.steps, func(s *step) bool {
		place, found := places[s]
		if found && several && s.impliedAccount && s.domain() != "" && s.domain() != place.Domain {
			p.remarks.add("users of other SIP domains than the customer's are left out", s.number)
			return true
		}
		if found {
			p.place(s, place, im.Realm)
		}
		key := [2]string{s.Name(), cmp.Or(s.Cell("realm"), im.Realm)}
		if lines[key] > 0 && s.invalid == nil {
			s.invalid = fmt.Errorf("line %d describes the same SIP user; remove one of them", lines[key])
		}
		lines[key] = cmp.Or(lines[key], s.number)
		return false
	})
	return nil
}

// domain is the one that the row's user had in its old system, or empty.
func (r Row) domain() string { return store.FoldDomain(r.Cell("domain")) }

// hasSeveralDomains looks only at a column of domains. The contexts of FusionPBX may differ within one customer.
func (p *plan) hasSeveralDomains() bool {
	if p.foreign != nil && !slices.Contains(p.foreign.headings, "domain") {
		return false
	}
	domains := map[string]bool{}
	for _, s := range p.steps {
		domains[s.domain()] = true
	}
	delete(domains, "")
	return len(domains) > 1
}

func (p *plan) place(s *step, at Placement, nodeRealm string) {
	if store.DomainOf(at.Username) != "" && store.FoldDomain(s.Cell("realm")) == at.Domain {
		delete(s.cells, "realm")
	}
	s.cells[s.nameHeading] = at.Username
	if s.domain() != "" && s.domain() != cmp.Or(store.DomainOf(at.Username), store.FoldDomain(nodeRealm)) {
		p.remarks.add(fmt.Sprintf("the domain %q is not used; for that, it must be the customer's SIP domain before its users are added",
			problem.Excerpt(s.domain())), s.number)
	}
}
