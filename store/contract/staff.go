package contract

import (
	"context"
	"slices"
	"sync"

	"github.com/conclave-voice/conclave/store"
)

func testStaff(f *fixture) {
	ctx, c := f.Context(), f.customer.ID
	ann := store.StaffEntry{Person: f.person("ann@example.com")}
	lobby := store.StaffEntry{User: officeUser("lobby", f.account.ID, "100")}
	bea := store.StaffEntry{Person: ann.Person, User: officeUser("z", f.account.ID, "101")}
	bea.Person.ID, bea.Person.Name, bea.Person.UserKey = store.NewPersonID(), "Bea Öz", bea.User.Key()
	lobby.User.ExtensionOwner, bea.User.ExtensionOwner = c, c
	f.must(f.s.PutSIPUser(ctx, lobby.User))
	addBea := func(ctx context.Context, d store.Draft) error {
		d.WritePerson(func(p store.People) error { return p.CreatePerson(ctx, bea.Person) })
		return d.PutSIPUser(ctx, bea.User)
	}
	f.is(f.s.Draft(ctx, addBea), store.ErrConflict) // she has Ann's address
	_, err := f.s.StaffEntry(ctx, c, "r", "z")
	f.is(err, store.ErrNotFound)
	bea.Person.Email = "bea@example.com"
	f.must(f.s.Draft(ctx, addBea))

	list, next, err := f.s.ListStaff(ctx, c, "r", store.Page{Limit: 2})
	f.equal(list, err, []store.StaffEntry{ann, bea})
	list, next, err = f.s.ListStaff(ctx, c, "r", store.Page{Limit: 2, After: next})
	f.equal(list, err, []store.StaffEntry{lobby})
	f.equal(next, nil, "")
	for _, text := range []string{"öz", "101", "BEA@"} {
		list, _, err = f.s.ListStaff(ctx, c, "r", store.Page{Search: store.NewSearch(text)})
		f.equal(list, err, []store.StaffEntry{bea})
	}
	other, _, _ := f.tenant("two", 0)
	for _, name := range []string{bea.ID(), "Bea@example.com", bea.User.Key(), "z", "101"} {
		found, err := f.s.StaffEntry(ctx, c, "r", name)
		f.equal(found, err, bea)
		_, err = f.s.StaffEntry(ctx, other.ID, "r", name)
		f.is(err, store.ErrNotFound)
	}
	extensions, _, err := f.s.Extensions(ctx, c)
	f.equal(slices.Sorted(slices.Values(extensions)), err, []string{"100", "101"})

	// Another writer changes the user after the draft has read it, so the first attempt to save must leave the person too.
	var once sync.Once
	f.must(f.s.Draft(ctx, func(ctx context.Context, d store.Draft) error {
		if u, err := d.SIPUser(ctx, "r", "z"); err == nil {
			u.Name = "Changed"
			once.Do(func() { f.must(f.s.PutSIPUser(ctx, u)) })
		}
		d.WritePerson(func(p store.People) error { return p.DeletePerson(ctx, f.own, bea.Person.ID) })
		return d.DeleteSIPUser(ctx, "r", "z")
	}))
	list, _, err = f.s.ListStaff(ctx, c, "r", store.Page{})
	f.equal(list, err, []store.StaffEntry{ann, lobby})
}
