package sqlstore

import (
	"cmp"
	"context"
	"net/url"
	"regexp"
	"slices"
	"strings"

	"github.com/conclave-voice/conclave/internal/fault"
	"github.com/conclave-voice/conclave/store"
)

// Numbers, groups, call links and speed dials name a SIP user, because nodes of the previous release read them. They belong to the user and not
// to the name, so the transaction that renames or removes the user rewrites them. So does the one that renames a group.

// referenceDraft is the part of a draft for rows that refer to a SIP user or to an access number.
type referenceDraft struct {
	d                  *draft
	groups             *table[store.Group]
	offices            *table[store.Office]
	links              *table[store.CallLink]
	linksByCustomer    *index[store.CallLink]
	groupsByCustomer   *index[store.Group]
	numbersByCustomer  *index[store.AccessNumber]
	accountsByCallerID *index[store.Account]
}

func newReferenceDraft(d *draft, g *table[store.Group]) *referenceDraft {
	g.values = groupRow
	o := newTable(d, offices, officeColumns, scanOffice, "customer_id", func(o store.Office) key { return keyOf(o.CustomerID) })
	o.values = func(o store.Office) []any { return []any{o.CustomerID, field{target: asJSON{&o}}.argument()} }
	l := newTable(d, callLinks, callLinkColumns, scanCallLink, "id", func(l store.CallLink) key { return keyOf(l.ID) })
	l.values = callLinkRow
	return &referenceDraft{
		d: d, groups: g, offices: o, links: l,
		linksByCustomer:  l.index("customer_id", "", func(l store.CallLink) key { return keyOf(l.CustomerID) }),
		groupsByCustomer: g.index("customer_id", "", func(g store.Group) key { return keyOf(g.CustomerID) }),
		numbersByCustomer: d.numbers.index("customer_id", "LOWER(contact) LIKE '%sip%'", func(n store.AccessNumber) key {
			return keyOf(n.CustomerID)
		}),
		accountsByCallerID: d.accounts.index("calls_from", "calls_from <> ''", func(a store.Account) key { return key{a.Calls.From} }),
	}
}

// followUser points a customer's references to a user at its new name. An empty name means that the user has left the customer.
func (p *referenceDraft) followUser(ctx context.Context, customer store.CustomerID, old store.SIPUser, name string) {
	if fault.Planted(fault.NameInherited) {
		return
	}
	for _, n := range slices.Collect(p.numbersByCustomer.rows(keyOf(customer))) {
		if after, found := readdressed(n, old, name); found {
			p.d.numbers.put(after)
			p.d.record(ctx, n, after, accessNumbers, string(n.ID))
		}
	}
	for _, g := range slices.Collect(p.groupsByCustomer.rows(keyOf(customer))) {
		if after, found := regrouped(g, old.Username, name); found {
			p.groups.put(after)
			p.d.record(ctx, g, after, groups, string(g.ID))
		}
	}
	for _, l := range slices.Collect(p.linksByCustomer.rows(keyOf(customer))) {
		switch after := l; {
		case l.To != old.Username:
		case name == "":
			p.links.set(keyOf(l.ID), nil)
			p.d.record(ctx, l, nil, callLinks, string(l.ID))
		default:
			after.To = name
			p.links.put(after)
			p.d.record(ctx, l, after, callLinks, string(l.ID))
		}
	}
	o, _ := p.offices.get(keyOf(customer))
	after := o.Clone()
	if after.Emergency.FollowUser(old.Username, name) {
		p.offices.put(after)
		p.d.notes = append(p.d.notes, note{entity: offices, name: string(customer)})
	}
	for digits, to := range o.SpeedDials {
		to, found := store.Renamed(to, old.Username, name)
		if !found {
			continue
		}
		after.SpeedDials[digits] = to
		if to == "" {
			delete(after.SpeedDials, digits)
		}
		p.offices.put(after)
		p.d.notes = append(p.d.notes, note{entity: offices, name: string(customer)})
	}
}

// userAddress matches a SIP URI. Its groups are the user name and the host.
var userAddress = regexp.MustCompile(`(?i:sips?):([^@;]+)[^@]*@([^:;>?]+)`)

// readdressed points a removed user's number to an unused name, so that callers hear that the user is gone.
func readdressed(n store.AccessNumber, old store.SIPUser, name string) (_ store.AccessNumber, found bool) {
	parts := userAddress.FindStringSubmatch(n.Forwarding.Contact)
	if parts == nil || !strings.EqualFold(parts[2], old.Realm) {
		return n, false
	}
	plain, _ := url.PathUnescape(parts[1])
	to, found := store.Renamed(plain, old.Username, name)
	if !found {
		return n, false
	}
	n.Forwarding.Contact = "sip:" + strings.ReplaceAll(url.PathEscape(cmp.Or(to, "removed-"+string(n.ID))), "%2A", "*") + "@" + old.Realm
	return n, true
}

func regrouped(g store.Group, old, name string) (_ store.Group, found bool) {
	if i := slices.Index(g.Members, old); i >= 0 {
		g.Members, found = slices.Clone(g.Members), true
		g.Members[i] = name
		g.Members = slices.DeleteFunc(g.Members, func(member string) bool { return member == "" })
	}
	g.GroupSettings = g.MapDestinations(func(_, to string) string {
		to, renamed := store.Renamed(to, old, name)
		found = found || renamed
		return to
	})
	return g, found
}

// releaseNumber clears the caller ID of the accounts that show a number which is given up.
func (p *referenceDraft) releaseNumber(ctx context.Context, number string) {
	for _, a := range slices.Collect(p.accountsByCallerID.rows(key{number})) {
		if after := a; !fault.Planted(fault.RemovedNumberShown) {
			after.Calls.From = ""
			p.d.accounts.put(after)
			p.d.record(ctx, a, after, accounts, string(a.ID))
		}
	}
}
