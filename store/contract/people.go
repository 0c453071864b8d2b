package contract

import (
	"strings"
	"time"

	"github.com/conclave-voice/conclave/store"
)

var peopleTests = []test{
	{"People", testPeople},
	{"SessionsEnd", testSessions},
	{"APersonHasFewSessions", testManySessions},
	{"PeopleAndSIPUsersAreOneList", testStaff},
}

func (f *fixture) person(email string) store.Person {
	f.Helper()
	p := store.Person{ID: store.NewPersonID(), Name: "Ann", Email: email, Role: store.TokenCustomer, CustomerID: f.customer.ID, Password: "hash", CreatedAt: t0}
	f.must(f.s.CreatePerson(f.Context(), p))
	return p
}

func sessionOf(p store.Person, at time.Time) store.APIToken {
	id := store.NewTokenID()
	return store.APIToken{ID: id, Name: p.Name, Hash: strings.Repeat(strings.ReplaceAll(string(id), "-", ""), 2), Role: p.Role, CustomerID: p.CustomerID,
		CreatedAt: at, ExpiresAt: at.Add(time.Hour), PersonID: p.ID, Device: "Firefox 192.0.2.1"}
}

// edit changes a person.
func (f *fixture) edit(sc store.Scope, id store.PersonID, change func(*store.Person)) (store.Person, error) {
	return f.s.EditPerson(f.Context(), sc, id, func(p *store.Person) error { change(p); return nil }, "")
}

// A person belongs to one customer, whose people alone see it; an operator to none.
func testPeople(f *fixture) {
	ctx := f.Context()
	other, _, _ := f.tenant("two", 0)
	theirs := store.Scope{CustomerID: other.ID}
	ann := f.person("ann@example.com")
	carl := store.Person{ID: store.NewPersonID(), Name: "Carl", Email: "carl@example.com", Role: store.TokenOperator, CreatedAt: t0}
	f.must(f.s.CreatePerson(ctx, carl))
	f.must(f.s.CreatePerson(ctx, carl)) // a repetition
	for _, sc := range []store.Scope{everything, f.own} {
		got, err := f.s.Person(ctx, sc, ann.ID)
		f.equal(got, err, ann)
		got, err = f.s.PersonByEmail(ctx, sc, ann.Email)
		f.equal(got, err, ann)
	}
	_, err := f.s.Person(ctx, theirs, ann.ID)
	f.is(err, store.ErrNotFound)
	_, err = f.s.PersonByEmail(ctx, f.own, carl.Email)
	f.is(err, store.ErrNotFound)
	list, err := f.s.ListPeople(ctx, everything, store.Page{})
	f.equal(list, err, []store.Person{ann, carl})
	list, err = f.s.ListPeople(ctx, theirs, store.Page{})
	f.equal(list, err, []store.Person(nil))

	again := carl
	again.ID = store.NewPersonID()
	f.is(f.s.CreatePerson(ctx, again), store.ErrConflict)
	namesake := store.Person{ID: store.NewPersonID(), Name: "Ann", Email: ann.Email, Role: store.TokenCustomer,
		CustomerID: other.ID, CreatedAt: t0}
	f.must(f.s.CreatePerson(ctx, namesake))
	got, err := f.s.PersonByEmail(ctx, theirs, ann.Email)
	f.equal(got, err, namesake)
	_, err = f.s.PersonByEmail(ctx, everything, ann.Email)
	f.is(err, store.ErrConflict)
	_, err = f.edit(everything, namesake.ID, func(p *store.Person) { p.CustomerID = ann.CustomerID })
	f.is(err, store.ErrConflict)
	twin := namesake
	twin.ID = store.NewPersonID()
	f.is(f.s.CreatePerson(ctx, twin), store.ErrConflict)
	namesake, err = f.edit(theirs, namesake.ID, func(p *store.Person) { p.Email = carl.Email })
	f.must(err)
	list, err = f.s.PeopleByEmail(ctx, carl.Email)
	f.equal(list, err, []store.Person{carl, namesake})
	list, err = f.s.PeopleByEmail(ctx, ann.Email)
	f.equal(list, err, []store.Person{ann})
	_, err = f.edit(everything, ann.ID, func(p *store.Person) { p.CustomerID = "" })
	f.is(err, store.ErrInvalid)
	_, err = f.edit(theirs, ann.ID, func(p *store.Person) { p.Name = "Eve" })
	f.is(err, store.ErrNotFound)
	_, err = f.s.EditPerson(ctx, f.own, ann.ID, func(p *store.Person) error { p.Name = "Eve"; return store.ErrVersion }, "")
	f.is(err, store.ErrVersion)
	ann.Name, ann.Link, ann.LinkEnds = "Ann Lee", "link", t0.Add(time.Hour)
	ann.Authenticator, ann.LastCode, ann.RecoveryCodes = "secret", 7, []string{"a", "b"}
	ann.Identity = store.Identity{Issuer: "https://id.example", Subject: "7"}
	edited, err := f.edit(f.own, ann.ID, func(p *store.Person) { *p = ann })
	f.equal(edited, err, ann)
	found, err := f.s.PersonByLink(ctx, ann.Link)
	f.equal(found, err, ann)
	_, err = f.s.PersonByLink(ctx, "") // which many have
	f.is(err, store.ErrNotFound)
	found, err = f.s.PersonByIdentity(ctx, ann.Identity)
	f.equal(found, err, ann)
	for _, nobodys := range []store.Identity{{}, {Issuer: "https://other.example", Subject: "7"}, {Issuer: "https://id.example", Subject: "8"}} {
		_, err = f.s.PersonByIdentity(ctx, nobodys)
		f.is(err, store.ErrNotFound)
	}
	_, err = f.edit(everything, carl.ID, func(p *store.Person) { p.Identity = ann.Identity })
	f.is(err, store.ErrConflict)
	_, err = f.edit(everything, carl.ID, func(p *store.Person) { p.Identity.Subject = "8" })
	f.is(err, store.ErrInvalid)
	f.is(f.s.DeletePerson(ctx, theirs, ann.ID), store.ErrNotFound)
	f.must(f.s.DeletePerson(ctx, f.own, ann.ID))
	f.is(f.s.DeletePerson(ctx, f.own, ann.ID), store.ErrNotFound)
}

// A session ends with what it was begun by.
func testSessions(f *fixture) {
	ctx := f.Context()
	ann := f.person("ann@example.com")
	begin := func(at time.Time) store.APIToken {
		f.Helper()
		t := sessionOf(ann, at)
		f.must(f.s.BeginSession(ctx, ann, t))
		return t
	}
	sessions := func(want ...store.APIToken) {
		f.Helper()
		got, err := f.s.ListSessions(ctx, ann.ID)
		f.equal(got, err, want)
	}
	first, second := begin(t0), begin(t0)
	sessions(first, second)
	got, err := f.s.TokenByHash(ctx, first.Hash)
	f.equal(got, err, first)
	tokens, err := f.s.ListTokens(ctx, store.Page{})
	f.equal(tokens, err, []store.APIToken(nil))

	second.ExpiresAt = t0.Add(3 * time.Hour)
	f.must(f.s.RenewSession(ctx, second.ID, second.ExpiresAt))
	f.must(f.s.RenewSession(ctx, second.ID, t0)) // from a node that is late
	third := begin(t0.Add(2 * time.Hour))
	sessions(second, third)

	name, password := "Ann Lee", "another"
	_, err = f.edit(everything, ann.ID, func(p *store.Person) { p.Name = name })
	f.must(err)
	second.Name, third.Name = name, name
	sessions(second, third)
	_, err = f.s.EditPerson(ctx, everything, ann.ID, func(p *store.Person) error { p.Password = password; return nil }, third.ID)
	f.must(err)
	sessions(third)
	f.is(f.s.BeginSession(ctx, ann, sessionOf(ann, t0)), store.ErrVersion) // by the old password

	f.is(f.s.EndSession(ctx, store.NewPersonID(), third.ID), store.ErrNotFound)
	f.must(f.s.EndSession(ctx, ann.ID, third.ID))
	ann.Name, ann.Password = name, password
	begin(t0)
	ann.Role = store.TokenReadOnly
	_, err = f.edit(everything, ann.ID, func(p *store.Person) { p.Role = ann.Role })
	f.must(err)
	sessions()
	begin(t0)
	ann.Identity = store.Identity{Issuer: "https://id.example", Subject: "7"}
	_, err = f.edit(everything, ann.ID, func(p *store.Person) { p.Identity = ann.Identity })
	f.must(err)
	sessions()
	last := begin(t0)
	f.must(f.s.DeletePerson(ctx, everything, ann.ID))
	_, err = f.s.TokenByHash(ctx, last.Hash)
	f.is(err, store.ErrNotFound)
	f.is(f.s.BeginSession(ctx, ann, sessionOf(ann, t0)), store.ErrNotFound)
}

func testManySessions(f *fixture) {
	ann, bob := f.person("ann@example.com"), f.person("bob@example.com")
	f.must(f.s.BeginSession(f.Context(), bob, sessionOf(bob, t0)))
	var newest store.APIToken
	for range store.MaxSessions + 2 {
		newest = sessionOf(ann, t0)
		f.must(f.s.BeginSession(f.Context(), ann, newest))
	}
	list, err := f.s.ListSessions(f.Context(), ann.ID)
	f.must(err)
	if n := len(list); n != store.MaxSessions || list[n-1].ID != newest.ID {
		f.Errorf("%d sessions", n)
	}
	if list, err = f.s.ListSessions(f.Context(), bob.ID); err != nil || len(list) != 1 {
		f.Errorf("another has %d sessions, %v", len(list), err)
	}
}
