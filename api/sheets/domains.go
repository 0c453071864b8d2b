package sheets

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/conclave-voice/conclave/api/internal/problem"
	"github.com/conclave-voice/conclave/store"
)

// Placement says which user a name means within an account's customer.
type Placement struct {
	Username string // qualified, if the user is in the Domain
	Domain   string // the customer's; may be empty
}

// findPlace looks up the Placement of a SIP user's row.
func (p *plan) findPlace(ctx context.Context, d Draft, s *step, nodeRealm string) (err error) {
	switch {
	case !p.kind.hasUsers() || s.Name() == "":
	case s.Cell("account") != "":
		s.place, err = d.Place(ctx, s.Row)
	case s.domain() != "" && s.domain() != store.FoldDomain(nodeRealm): // the bare name may be that of another customer's user
		s.place = Placement{Username: store.QualifiedName(s.Name(), s.domain()), Domain: s.domain()}
	}
	return err
}

// placedRow returns a copy of the row with the name of its Placement, if it has one.
func (s *step) placedRow() Row {
	row := s.Row
	if store.DomainOf(s.place.Username) != "" {
		row.cells = maps.Clone(row.cells)
		row.cells[row.nameHeading] = s.place.Username
		if store.FoldDomain(row.Cell("realm")) == s.place.Domain {
			delete(row.cells, "realm")
		}
	}
	return row
}

// placeUsers gives the rows the names that their users have in their customers' SIP domains. A list for one account may be the table
// of a server with many domains; it loses the rows of the others, whose users must not call at that account's cost.
func (p *plan) placeUsers(nodeRealm string) {
	several, lines := p.hasSeveralDomains(), map[[2]string]int{}
	p.steps = slices.DeleteFunc(p.steps, func(s *step) bool {
		if several && p.isOfOtherDomain(s, nodeRealm) {
			if s.place.Domain != "" {
				p.remarks.add("users of other SIP domains than the customer's are left out", s.number)
				return true
			}
			s.invalid = errors.New("the list has several SIP domains, and the customer has none; give it one, or ignore that column")
		}
		s.Row = s.placedRow()
		p.noteUnusedDomain(s, nodeRealm)
		key := [2]string{s.Name(), cmp.Or(s.Cell("realm"), nodeRealm)}
		if lines[key] > 0 && s.invalid == nil {
			s.invalid = fmt.Errorf("line %d describes the same SIP user; remove one of them", lines[key])
		}
		lines[key] = cmp.Or(lines[key], s.number)
		return false
	})
}

// domain is the one that the row's user had in its old system, or empty.
func (r Row) domain() string { return store.FoldDomain(r.Cell("domain")) }

// isOfOtherDomain reports whether a row without an account of its own names a domain that is not its customer's.
func (p *plan) isOfOtherDomain(s *step, nodeRealm string) bool {
	own := cmp.Or(s.place.Domain, store.FoldDomain(nodeRealm))
	// FusionPBX has contexts in place of domains, and those of one customer may be below its domain.
	isContext := p.foreign != nil && !slices.Contains(p.foreign.headings, "domain") && strings.HasSuffix(s.domain(), "."+s.place.Domain)
	return s.place.Username != "" && s.impliedAccount && s.domain() != "" && s.domain() != own && !isContext
}

func (p *plan) hasSeveralDomains() bool {
	domains := map[string]bool{}
	for _, s := range p.steps {
		domains[s.domain()] = true
	}
	delete(domains, "")
	return len(domains) > 1
}

func (p *plan) noteUnusedDomain(s *step, nodeRealm string) {
	if s.domain() != "" && s.domain() != cmp.Or(store.DomainOf(s.Name()), store.FoldDomain(nodeRealm)) {
		p.remarks.add(fmt.Sprintf("the domain %q is not used; for that, it must be the customer's SIP domain before its users are added",
			problem.Excerpt(s.domain())), s.number)
	}
}
