package sqlstore

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"slices"

	"github.com/conclave-voice/conclave/internal/refusal"
	"github.com/conclave-voice/conclave/store"
)

// domainDraft is the part of a draft for SIP domains. It keeps a domain's users with the domain's customer.
type domainDraft struct {
	d                  *draft
	byDomain           *index[store.Customer]
	qualifiedByAccount *index[store.SIPUser]
}

func newDomainDraft(d *draft) *domainDraft {
	return &domainDraft{
		d:        d,
		byDomain: d.customers.index("sip_domain", "sip_domain <> ''", func(c store.Customer) key { return key{c.Domain} }),
		qualifiedByAccount: d.users.index("account_id", "username LIKE '%@%'", func(u store.SIPUser) key {
			if u.Domain() == "" {
				return key{}
			}
			return keyOf(u.AccountID)
		}),
	}
}

func (p *domainDraft) SetDomain(ctx context.Context, id store.CustomerID, domain string) (store.Customer, error) {
	old, found := p.d.customers.get(keyOf(id))
	if !found || !old.RemovedAt.IsZero() {
		return store.Customer{}, failed(store.ErrNotFound, "customer %s", id)
	}
	if domain == old.Domain {
		return old, nil
	}
	c := old
	c.Domain = domain
	if err := cmp.Or(p.checkDomainFree(c), p.checkDomainEmpty(old)); err != nil {
		return store.Customer{}, failed(err, "set the SIP domain")
	}
	p.d.customers.put(c)
	p.d.record(ctx, old, c, customers, string(id))
	return c, nil
}

func (p *domainDraft) checkDomainFree(c store.Customer) error {
	if err := store.ValidateDomain(c.Domain); err != nil || c.Domain == "" {
		return err
	}
	if other, found := firstOf(p.byDomain.rows(key{c.Domain})); found && other.ID != c.ID {
		return fmt.Errorf("%w: %s is the SIP domain of the customer %q; choose another", store.ErrConflict, c.Domain, other.Name)
	}
	return nil
}

func (p *domainDraft) checkDomainEmpty(c store.Customer) error {
	if c.Domain == "" {
		return nil
	}
	for a := range p.d.accountsByCustomer.rows(keyOf(c.ID)) {
		if u, found := firstOf(p.qualifiedByAccount.rows(keyOf(a.ID))); found {
			return fmt.Errorf("%w: the passwords of SIP users such as %s are valid only in their domain; remove these users first",
				store.ErrConflict, u.Username)
		}
	}
	return nil
}

// checkUserDomain refuses a user in a domain that is not its customer's, and one whose local name a colleague has.
func (p *domainDraft) checkUserDomain(old, u store.SIPUser, owner store.CustomerID) error {
	c, _ := p.d.customers.get(keyOf(owner))
	namesake := store.QualifiedName(u.Username, c.Domain)
	switch domain := u.Domain(); {
	case domain != "" && domain != c.Domain:
		return fmt.Errorf("%w SIP domain %s: it is not that of the customer %q; give the customer this domain first, or leave it out",
			store.ErrInvalid, domain, c.Name)
	case c.Domain == "":
		return nil
	case domain != "":
		namesake = u.LocalName()
	}
	if other, _ := p.d.users.get(key{u.Realm, namesake}); namesake != old.Username && p.d.owned(other).CustomerID == owner {
		return refusal.Mark(
			fmt.Errorf("%w: the customer has the SIP user %s; rename that one, or choose another name", store.ErrConflict, namesake),
			"username", "taken")
	}
	return nil
}

// guardDomains follows the draft's writes.
func (p *domainDraft) guardDomains(to *pipeline) {
	var g domainGuard
	for _, id := range p.d.customers.order {
		if old, c := p.d.customers.stored[id], p.d.customers.written[id]; old != nil && c != nil {
			g.noteCustomer(string(c.ID), old.Domain, c.Domain)
		}
	}
	for _, id := range p.d.users.order {
		if u := p.d.users.written[id]; u != nil && p.d.users.stored[id] == nil {
			g.noteNewUser(u.Username, string(u.AccountID))
		}
	}
	g.require(to)
}

// domainGuard ends a transaction that adds a user to a domain while another takes that domain away, or the other way round.
type domainGuard struct {
	left    [][]any
	entered map[key]bool // by domain and account
}

func (g *domainGuard) noteCustomer(id, domainBefore, domainAfter string) {
	if domainBefore != "" && domainBefore != domainAfter {
		g.left = append(g.left, []any{id, "%@" + domainBefore})
	}
}

func (g *domainGuard) noteNewUser(username, account string) {
	if domain := store.DomainOf(username); domain != "" {
		if g.entered == nil {
			g.entered = map[key]bool{}
		}
		g.entered[key{domain, account}] = true
	}
}

func (g *domainGuard) require(p *pipeline) {
	var entered [][]any
	locked := ""
	for _, k := range slices.SortedFunc(maps.Keys(g.entered), compareKeys) {
		if p.remote && k[0] != locked {
			locked = k[0]
			p.exec("SELECT 1 FROM customer WHERE sip_domain = $1 AND sip_domain <> '' FOR SHARE", locked)
		}
		entered = append(entered, []any{k[0], k[1]})
	}
	p.requireEach("host, payer", entered,
		"EXISTS (SELECT 1 FROM account a JOIN customer c ON c.id = a.customer_id WHERE a.id = v.payer AND c.sip_domain = v.host)")
	p.requireEach("whose, pattern", g.left, `NOT EXISTS (SELECT 1 FROM account a JOIN sip_user u ON u.account_id = a.id
		WHERE a.customer_id = v.whose AND u.username LIKE v.pattern)`)
}
