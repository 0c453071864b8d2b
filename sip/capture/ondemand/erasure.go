package ondemand

import (
	"cmp"
	"context"
	"maps"
	"slices"
	"strings"

	"github.com/conclave-voice/conclave/sip/capture/siptext"
	"github.com/conclave-voice/conclave/store"
	"github.com/conclave-voice/conclave/store/personal"
)

// maxLookups bounds the parties of one message whose customers are looked up, because a stranger can name thousands.
const maxLookups = 32

// parties returns the names and numbers in a message, with those in its body.
func (m message) parties() (all []string) {
	seen := map[string]bool{"": true}
	add := func(party string) {
		if !seen[party] {
			seen[party], all = true, append(all, party)
		}
	}
	add(string(siptext.Login(m.Text)))
	for user, host := range siptext.URIs(m.Text) {
		add(partyOf(user))
		if domain := store.FoldDomain(string(host)); store.ValidateDomain(domain) == nil {
			add(store.QualifiedName(partyOf(user), domain))
		}
	}
	return all
}

// attribute notes whose users and numbers the new messages name, because a customer's erasure reaches only its own data. That cannot
// wait for the erasure, by when they may have been removed.
func (r *Recorder) attribute(ctx context.Context, c *recording) {
	ctx, cancel := context.WithTimeout(ctx, tidyInterval)
	defer cancel()
	r.mu.Lock()
	messages := c.after(c.attributed)
	r.mu.Unlock()
	customers := map[string]store.CustomerID{}
	for _, m := range messages {
		parties := m.parties()
		for _, party := range parties[:min(len(parties), maxLookups)] {
			if _, known := customers[party]; known {
				continue
			}
			customer, err := r.config.CustomerOf(ctx, party)
			if err != nil {
				return // the next round continues here
			}
			customers[party] = customer
		}
		r.mu.Lock()
		m.dialog.attribute(parties, customers)
		c.attributed = m.Seq
		r.mu.Unlock()
	}
}

// attribute adds the customers of some parties. Beside 101@acme.example.com, 101 does not mean another customer's user. The lock is held.
func (d *dialog) attribute(parties []string, customers map[string]store.CustomerID) {
	for _, party := range parties {
		if local := store.LocalName(party); local != party && customers[party] != "" && !slices.Contains(d.localNames, local) {
			d.localNames = append(d.localNames, local)
		}
	}
	for _, party := range parties {
		if customer := customers[party]; customer != "" && !slices.Contains(d.localNames, party) && !slices.Contains(d.customers, customer) {
			d.customers = append(d.customers, customer)
		}
	}
}

// Erase is a personal.Holder. It empties the captures of a subject, and deletes from other captures the dialogs that name it.
// It counts nothing, because customers must not learn of captures.
func (r *Recorder) Erase(set personal.Set, dryRun bool) (personal.Counts, error) {
	if dryRun {
		return nil, nil
	}
	for _, c := range r.current() {
		if t := c.Spec.Target; len(set.Concerning(t.Customer, c.Spec.Start, t.UserKey, cmp.Or(t.User, t.Number))) == 0 {
			r.eraseDialogs(c, set)
			continue
		}
		r.empty(c)
	}
	return nil, nil
}

// empty replaces a capture by a finished one without target and messages, so that the operator learns of a customer's erasure.
func (r *Recorder) empty(c *recording) {
	r.mu.Lock()
	defer r.mu.Unlock()
	rest := &recording{part: part{Spec: c.Spec, Erased: c.Erased + c.Messages}}
	rest.Spec.Target, rest.Spec.Filter = Target{}, Filter{}
	if now := r.config.Clock.Now().UTC(); now.Before(c.Spec.End) {
		rest.Spec.End = now
	}
	if i := slices.Index(r.recordings, c); i >= 0 {
		r.recordings[i] = rest
	}
	r.refresh()
}

func (r *Recorder) eraseDialogs(c *recording, set personal.Set) {
	r.mu.Lock()
	messages := c.messages
	r.mu.Unlock()
	erased := map[*dialog]bool{}
	for _, m := range messages {
		erased[m.dialog] = erased[m.dialog] || r.concerns(set, m)
	}
	r.mu.Lock()
	defer r.mu.Unlock()
	maps.DeleteFunc(c.dialogs, func(_ string, d *dialog) bool { return erased[d] })
	c.messages = slices.DeleteFunc(slices.Clone(c.messages), func(m message) bool { return erased[m.dialog] })
	c.Erased += c.Messages - len(c.messages)
	c.Messages = len(c.messages)
}

func (r *Recorder) concerns(set personal.Set, m message) bool {
	r.mu.Lock()
	customers, localNames := m.dialog.customers, m.dialog.localNames
	r.mu.Unlock()
	parties := m.parties()
	concernsAt := func(c store.CustomerID) bool { return len(set.Concerning(c, m.At, "", strings.Join(parties, ","))) > 0 }
	if slices.ContainsFunc(customers, concernsAt) {
		return true
	}
	// Without a customer, a user in a domain would be taken for each of its namesakes.
	parties = slices.DeleteFunc(parties, func(party string) bool { return slices.Contains(localNames, store.LocalName(party)) })
	return concernsAt("")
}
