package callflow

import (
	"cmp"
	"context"
	"slices"
	"strings"

	"github.com/conclave-voice/conclave/callflow/call"
	"github.com/conclave-voice/conclave/callflow/registrar"
	"github.com/conclave-voice/conclave/sip/screening"
	"github.com/conclave-voice/conclave/sip/signaling"
	"github.com/conclave-voice/conclave/store"
)

// This file alone decides in which SIP domain a request is. That selects the realm of its challenge, and which user "101" means. Until a
// password proves it, it is only a claim.

// claimedUser returns the Username that a request claims in From, or a REGISTER in To. It reads only memory.
func (e *Engine) claimedUser(from signaling.Origin) string {
	name, _ := from.Sender()
	return store.QualifiedName(name, e.domainOf(from))
}

// domainOf returns the SIP domain of a request, or "" for the node's realm. It reads only memory.
//
// A name that does not exist is in the domain too, so that a challenge does not tell which do.
func (e *Engine) domainOf(from signaling.Origin) string {
	logins := e.Directory.Logins
	if logins == nil {
		return ""
	}
	name, hosts := candidateDomains(from)
	for i, domain := range hosts {
		if domain == "" {
			continue
		}
		owner := logins.DomainOwner(domain)
		if owner == "" { // a catch-up may have brought its first user
			_, owner = logins.User(e.Directory.Realm, store.QualifiedName(name, domain))
		}
		if owner == "" {
			continue
		}
		// From may be anonymous or a caller ID. The answer to a first challenge then tells the name.
		name = cmp.Or(screening.LoginName(from.Authorization()), name)
		onlyCallsThere := i > 0 && e.Registrar.IsPhoneOf(name, from.Flow())
		if store.DomainOf(name) == "" && (onlyCallsThere || e.predatesDomain(name, domain, owner)) {
			return ""
		}
		return domain
	}
	return ""
}

// predatesDomain reports whether a name at a domain's host means a user without a domain: one of the same customer, or another's whose
// phone is still registered by that host name.
func (e *Engine) predatesDomain(name, domain string, owner store.CustomerID) bool {
	logins, realm := e.Directory.Logins, e.Directory.Realm
	if _, customer := logins.User(realm, store.QualifiedName(name, domain)); customer != "" {
		return false
	}
	_, customer := logins.User(realm, name)
	usesHost := func(b registrar.Binding) bool { return b.Host() == domain }
	return customer == owner || slices.ContainsFunc(e.Registrar.Bindings.Of(name, e.Node.Clock.Now()), usesHost)
}

// queryDomain is domainOf for a request that may wait. It also finds a user whom the memory lacks.
func (e *Engine) queryDomain(ctx context.Context, from signaling.Origin) string {
	if domain := e.domainOf(from); domain != "" {
		return domain
	}
	name, hosts := candidateDomains(from)
	for _, domain := range hosts {
		if domain == "" {
			continue
		}
		qualified := store.QualifiedName(name, domain)
		if !e.Directory.HasLogins() || e.Directory.Logins.Outdated(qualified) && e.Directory.LacksLogin(qualified) {
			if _, customer := e.Directory.User(ctx, qualified); customer != "" {
				return domain
			}
		}
	}
	return ""
}

// isOutdated reports whether the memory lacks a change to any user that a request may mean.
func (e *Engine) isOutdated(from signaling.Origin) bool {
	name, hosts := candidateDomains(from)
	return e.Directory.Logins.Outdated(name) || slices.ContainsFunc(hosts[:], func(domain string) bool {
		return domain != "" && e.Directory.Logins.Outdated(store.QualifiedName(name, domain))
	})
}

// candidateDomains returns the sender's local name, and the hosts of Origin.Sender. IPv4 addresses and repetitions are blank. A phone
// that was given 101@acme.example.com as its user name has the domain in the user part.
func candidateDomains(from signaling.Origin) (name string, hosts [3]string) {
	name, hosts = from.Sender()
	hosts[0] = cmp.Or(store.DomainOf(name), hosts[0])
	for i, host := range hosts {
		hosts[i] = store.FoldDomain(host)
		if strings.Trim(host, "0123456789.") == "" || slices.Contains(hosts[:i], hosts[i]) {
			hosts[i] = ""
		}
	}
	return store.LocalName(name), hosts
}

// hasTicket reports whether a request has a ticket for any realm that it may be challenged in.
func (e *Engine) hasTicket(from signaling.Origin) bool {
	challenger, given := e.admission.Challenger, from.Authorization()
	if screening.LacksTicket(given) {
		return false
	}
	_, hosts := candidateDomains(from)
	return challenger.HasTicket(given) || slices.ContainsFunc(hosts[:], func(domain string) bool {
		return domain != "" && challenger.In(domain).HasTicket(given)
	})
}

// qualify makes the user of a REGISTER a Username. It may be repeated with another domain.
func qualify(r *signaling.Register, domain string) {
	sent, _ := r.Sender()
	if name := store.QualifiedName(sent, domain); name != r.User {
		r.User = strings.Clone(name) // a substring would retain the whole message
	}
}

// qualifyRefused adds the domain to the caller of a refused call, if neither a customer nor a login tells it from its namesakes.
func (e *Engine) qualifyRefused(c *call.Call, from signaling.Origin) {
	if c.Row.CustomerID != "" || c.Party.User != "" {
		return
	}
	if name := e.claimedUser(from); store.DomainOf(name) != "" && store.LocalName(name) == c.Row.From && !e.Directory.LacksLogin(name) {
		c.Row.From = call.Readable(name)
	}
}

// answersDomain reports whether a request answers a domain's challenge with a login that its From has not told.
func (e *Engine) answersDomain(from signaling.Origin) bool {
	given, logins := from.Authorization(), e.Directory.Logins
	if len(given) == 0 || logins == nil {
		return false
	}
	name, hosts := candidateDomains(from)
	return screening.LoginName(given) != name && slices.ContainsFunc(hosts[:], func(domain string) bool {
		return domain != "" && logins.DomainOwner(domain) != "" && e.admission.Challenger.In(domain).IsAnswered(given)
	})
}
