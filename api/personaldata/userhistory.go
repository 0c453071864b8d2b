package personaldata

import (
	"cmp"
	"context"
	"errors"
	"iter"
	"slices"

	"github.com/conclave-voice/conclave/api/backend"
	"github.com/conclave-voice/conclave/api/rest"
	"github.com/conclave-voice/conclave/store"
)

// userHistory follows SIP users back through the audit trail, which knows them by their names alone.
type userHistory struct {
	store backend.Store
	realm string
	reach store.Scope
}

// userPast is what the audit trail says about one user.
type userPast struct {
	customer     store.CustomerID // its last; empty: unknown
	usernames    []string         // former ones that nobody else has had
	displayNames map[string]bool
	entries      map[store.TrailID]bool
}

// holder returns the user who has a name now, and its customer, which is empty if there is none.
func (h userHistory) holder(ctx context.Context, name string) (store.SIPUser, store.CustomerID, error) {
	var account store.Account
	u, err := h.store.SIPUser(ctx, h.realm, name)
	if err == nil {
		account, err = h.store.Account(ctx, h.reach, u.AccountID)
	}
	if errors.Is(err, store.ErrNotFound) {
		return store.SIPUser{}, "", nil
	}
	return u, account.CustomerID, err
}

// of returns the past of the last user with a name.
func (h userHistory) of(ctx context.Context, name string, exists bool) (past userPast, err error) {
	past = userPast{displayNames: map[string]bool{}, entries: map[store.TrailID]bool{}}
	var formers []string
	for before := ""; name != ""; exists = true {
		name, before, err = h.readTenure(ctx, &past, name, before, exists)
		if err != nil {
			return past, err
		}
		if name != "" && !slices.Contains(formers, name) {
			formers = append(formers, name)
		}
	}
	for _, former := range formers {
		shared, err := h.isShared(ctx, past, former)
		if err != nil {
			return past, err
		}
		if !shared {
			past.usernames = append(past.usernames, former)
		}
	}
	return past, nil
}

// readTenure adds the entries back to the one that gave the user a name. If that was a renaming, it returns the former name and the
// entry's cursor. exists says whether the user existed at the cursor before.
func (h userHistory) readTenure(ctx context.Context, past *userPast, name, before string, exists bool) (former, at string, err error) {
	for e, err := range h.entries(ctx, name, before) {
		if err != nil || exists && e.Operation == "remove-sip-user" { // of a predecessor
			return "", "", err
		}
		exists, past.entries[e.ID], past.customer = true, true, cmp.Or(past.customer, e.CustomerID)
		for _, f := range e.Fields {
			switch {
			case f.Name == "name":
				past.displayNames[f.Old], past.displayNames[f.New] = true, true
			case f.Name == "username" && f.New == name:
				former, at = f.Old, e.Cursor()
			}
		}
		if at != "" {
			break
		}
	}
	return former, at, nil
}

// isShared reports whether another user has or had a name. Its calls and its mailbox would pass for the subject's.
func (h userHistory) isShared(ctx context.Context, past userPast, name string) (bool, error) {
	for e, err := range h.entries(ctx, name, "") {
		if err != nil || !past.entries[e.ID] {
			return true, err
		}
	}
	_, customer, err := h.holder(ctx, name)
	return customer != "" || name == store.Anonymous, err
}

// entries yields the changes of the users with a name.
func (h userHistory) entries(ctx context.Context, name, before string) iter.Seq2[store.TrailEntry, error] {
	address := store.SIPUser{Username: name, Realm: h.realm}.Address()
	return func(yield func(store.TrailEntry, error) bool) {
		for e, err := range trailBackwards(ctx, h.store, h.reach, store.TrailFilter{Object: name}, before) {
			if (err != nil || e.Object.ID == address && e.Refused == 0) && !yield(e, err) {
				return
			}
		}
	}
}

// trailBackwards yields the audit entries before a cursor, which may be empty, newest first. An error comes last.
func trailBackwards(ctx context.Context, s backend.Store, sc store.Scope, f store.TrailFilter, before string) iter.Seq2[store.TrailEntry,
	error] {
	return func(yield func(store.TrailEntry, error) bool) {
		for page := (store.Page{Newest: true, Limit: rest.MaxPage, After: before}); ; {
			entries, err := s.ListTrail(ctx, sc, f, page)
			if err != nil {
				yield(store.TrailEntry{}, err)
				return
			}
			for _, e := range entries {
				if !yield(e, nil) {
					return
				}
				page.After = e.Cursor()
			}
			if len(entries) < page.Limit {
				return
			}
		}
	}
}
