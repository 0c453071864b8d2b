package drafts

import (
	"context"
	"net/http"
	"net/url"
	"slices"
	"strings"
	"sync"

	"github.com/conclave-voice/conclave/api/auth"
	"github.com/conclave-voice/conclave/api/backend"
	"github.com/conclave-voice/conclave/api/internal/problem"
	"github.com/conclave-voice/conclave/api/rest"
	"github.com/conclave-voice/conclave/cluster/membership"
	"github.com/conclave-voice/conclave/store"
)

// domainChecks has what the store cannot know about a new SIP domain.
type domainChecks struct {
	cluster  backend.Cluster
	ownNames []string
	hosts    func() map[string][]string // may be nil
}

func newDomainChecks(s *rest.Server) domainChecks {
	phoneServer, _, _ := strings.Cut(s.PhoneServer, ":")
	names := []string{s.Realm, phoneServer, s.Phones.CertifiedName}
	if portal, err := url.Parse(s.PortalURL); err == nil {
		names = append(names, portal.Hostname())
	}
	return domainChecks{s.Cluster, names, s.Phones.UsersByHost}
}

// forRequest returns checks that read the registrations at most once, however many customers an import has.
func (c domainChecks) forRequest() domainChecks {
	if c.hosts != nil {
		c.hosts = sync.OnceValue(c.hosts)
	}
	return c
}

// CheckDomain returns a typed SIP domain as it is stored, unless the caller may not give it to the customer.
func (d *Draft) CheckDomain(ctx context.Context, c store.Customer, typed string) (string, error) {
	domain := store.FoldDomain(strings.TrimSpace(typed))
	switch {
	case domain == c.Domain:
		return domain, nil
	case auth.CallerOf(ctx).Role != store.TokenOperator:
		return "", problem.New(http.StatusForbidden, "only an operator may change a SIP domain, because all customers share the host names")
	case domain == "":
		return "", nil
	case slices.ContainsFunc(d.domains.ownNames, func(own string) bool { return store.FoldDomain(own) == domain }):
		return "", problem.New(http.StatusUnprocessableEntity,
			"domain %s: it is the nodes' own name or realm, which all customers use; choose another, such as acme.%[1]s", domain)
	}
	if err := store.ValidateDomain(domain); err != nil {
		return "", err
	}
	if err := d.domains.cluster.Supports(membership.SIPDomains); err != nil {
		return "", problem.New(http.StatusConflict, "domain: %s", err)
	}
	return domain, d.checkUnused(ctx, c.ID, domain)
}

// checkUnused refuses a host name by which another customer's phones have registered at this site.
func (d *Draft) checkUnused(ctx context.Context, customer store.CustomerID, domain string) (refusal error) {
	if d.domains.hosts == nil {
		return nil
	}
	for _, name := range d.domains.hosts()[domain] { // to the end, so that the draft reads them all at once
		u, err := d.SIPUser(ctx, d.Realm, name) // a stage lacks other customers' users
		if err == nil {
			_, err = d.Account(ctx, store.Scope{CustomerID: customer}, u.AccountID)
		}
		if err != nil && refusal == nil {
			refusal = problem.New(http.StatusConflict,
				"domain %s: a phone of %s, a user of another customer, registers by this name; choose another, or change that phone", domain, name)
		}
	}
	return refusal
}
