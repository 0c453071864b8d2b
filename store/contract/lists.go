package contract

import (
	"strings"
	"time"

	"github.com/conclave-voice/conclave/store"
)

var listTests = []test{
	{"RoomsAreFoundByName", testRoomsNamed},
	{"CustomersTariffsAndProductsAreFoundByName", testNamed},
	{"ConferencesAreFoundByRoom", testConferencesNamed},
	{"CodeSpacesOfACustomer", testCodeSpaces},
	{"NewestFirst", testNewest},
	{"SearchIgnoresCaseAndWildcards", testSearchText},
	{"SearchShowsNothingHidden", testSearchHides},
	{"EachListIsSearched", testSearchLists},
}

// decomposed is a name as earlier releases may have kept it.
const decomposed = "Bu\u0308ro "

func testRoomsNamed(f *fixture) {
	ctx := f.Context()
	clean, old, twin := f.createRoom(f.room("Büro", "", "")), f.createRoom(f.room(decomposed, "", "")), f.createRoom(f.room("Büro", "", ""))
	f.createRoom(f.room("Büros", "", ""))
	other, _, _ := f.tenant("two", 0)
	for _, w := range []struct {
		scope store.Scope
		name  string
		page  store.Page
		want  []store.Room
	}{
		{f.own, "Büro", store.Page{}, []store.Room{clean, twin}},
		{f.own, "Büro", store.Page{Limit: 1}, []store.Room{clean}},
		{f.own, "Büro", store.Page{Limit: 1, After: string(clean.ID)}, []store.Room{twin}},
		{f.own, "Büro", store.Page{Limit: 1, After: string(twin.ID)}, nil},
		{everything, decomposed, store.Page{}, []store.Room{old}},
		{everything, " Büro", store.Page{}, []store.Room{clean, old, twin}},
		{everything, "büro", store.Page{}, nil},
		{store.Scope{CustomerID: other.ID}, "Büro", store.Page{}, nil},
	} {
		got, err := f.s.RoomsNamed(ctx, w.scope, w.name, w.page)
		f.equal(got, err, w.want)
	}
}

func testNamed(f *fixture) {
	ctx := f.Context()
	list, err := f.s.CustomersNamed(ctx, everything, " one")
	f.equal(list, err, []store.Customer{f.customer})
	list, err = f.s.CustomersNamed(ctx, store.Scope{CustomerID: "another"}, "one")
	f.equal(list, err, []store.Customer(nil))

	for _, name := range []string{f.tariff.Name, string(f.tariff.ID), "one "} {
		got, err := f.s.TariffNamed(ctx, name)
		f.equal(got, err, f.tariff)
	}
	_, err = f.s.TariffNamed(ctx, "nothing")
	f.is(err, store.ErrNotFound)
	old := []store.Tariff{{ID: store.NewTariffID(), Name: decomposed, Currency: "USD"}, {ID: store.NewTariffID(), Name: "Bu\u0308ro", Currency: "USD"}}
	for _, t := range old {
		f.must(f.s.CreateTariff(ctx, t))
		got, err := f.s.TariffNamed(ctx, t.Name)
		f.equal(got, err, t)
	}
	_, err = f.s.TariffNamed(ctx, "Büro")
	f.is(err, store.ErrInvalid)
	for _, t := range old {
		if err != nil && !strings.Contains(err.Error(), string(t.ID)) {
			f.Errorf("the error does not tell %s: %v", t.ID, err)
		}
	}

	p := store.Product{ID: store.NewProductID(), Name: "Business", Currency: "USD", Services: []store.ProductService{
		{Service: store.ServiceConferencing, TariffID: f.tariff.ID}, {Service: store.ServiceConferencing, Prefix: "1866", TariffID: f.tariff.ID}}}
	bare := store.Product{ID: store.NewProductID(), Name: "Bare", Currency: "USD"}
	f.must(f.s.PutProduct(ctx, p))
	f.must(f.s.PutProduct(ctx, bare))
	for _, name := range []string{p.Name, string(p.ID)} {
		got, err := f.s.ProductNamed(ctx, name)
		f.equal(got, err, p)
	}
	products, err := f.s.ListProducts(ctx, store.Page{})
	f.equal(products, err, []store.Product{p, bare})
}

func testConferencesNamed(f *fixture) {
	ctx := f.Context()
	c, ended := f.open("Sales"), f.open("Support")
	f.must(f.s.CloseConference(ctx, ended.ID, t0, "empty"))
	for name, want := range map[string][]store.Conference{"Sales": {c}, " Sales": {c}, "Support": nil} {
		got, err := f.s.ConferencesNamed(ctx, f.own, name, store.Page{})
		f.equal(got, err, want)
	}
	got, err := f.s.ConferencesNamed(ctx, store.Scope{CustomerID: "another"}, "Sales", store.Page{})
	f.equal(got, err, []store.Conference(nil))
}

func testCodeSpaces(f *fixture) {
	ctx := f.Context()
	other, _, _ := f.tenant("two", 0)
	for digits, n := range map[string]struct {
		space string
		whose store.CustomerID
	}{"1": {"mine", f.customer.ID}, "2": {"mine", f.customer.ID}, "3": {"theirs", other.ID}} {
		a := number(digits)
		a.CodeSpace, a.CustomerID = n.space, n.whose
		f.must(f.s.CreateAccessNumber(ctx, a))
	}
	callback := number("6") // asks for no access code, so its code space is no candidate
	callback.Application, callback.CodeSpace = store.ApplicationCallback, "6"
	f.must(f.s.CreateAccessNumber(ctx, callback))
	for space, want := range map[string][]string{"": {"mine"}, "mine": {"mine"}, "theirs": nil} {
		got, err := f.s.CodeSpaces(ctx, f.customer.ID, space)
		f.equal(got, err, want)
	}
	direct := number("5") // enters a room, whose customer alone may use it
	direct.CodeSpace, direct.RoomID = "direct", f.createRoom(f.room("a", "", "")).ID
	f.must(f.s.CreateAccessNumber(ctx, direct))
	for _, c := range []store.CustomerID{f.customer.ID, other.ID} {
		spaces, err := f.s.CodeSpaces(ctx, c, "direct")
		f.must(err)
		if own := c == f.customer.ID; own != (len(spaces) == 1) {
			f.Errorf("a number that enters a room: %q, and the room is the customer's: %v", spaces, own)
		}
	}
	direct.CustomerID = f.customer.ID // it still asks for no access code
	f.must(f.s.UpdateAccessNumber(ctx, direct))
	got, err := f.s.CodeSpaces(ctx, f.customer.ID, "")
	f.equal(got, err, []string{"mine"})
	f.must(f.s.CreateAccessNumber(ctx, number("4"))) // everybody's
	got, err = f.s.CodeSpaces(ctx, f.customer.ID, "space")
	f.equal(got, err, []string{"space"})
	if got, err = f.s.CodeSpaces(ctx, f.customer.ID, ""); err != nil || len(got) != 2 {
		f.Errorf("%q, %v", got, err)
	}
}

// testNewest reads calls from the end; their order is that of their beginnings.
func testNewest(f *fixture) {
	ctx := f.Context()
	var calls []store.Call
	for i := range 5 {
		c := f.call(t0.Add(-time.Duration(i) * time.Minute))
		f.must(f.s.PutCall(ctx, c))
		calls = append(calls, c)
	}
	got, _, err := f.s.SearchCalls(ctx, everything, store.CallFilter{}, store.Page{Newest: true, Limit: 2})
	f.equal(got, err, calls[:2])
	got, _, err = f.s.SearchCalls(ctx, everything, store.CallFilter{}, store.Page{Newest: true, Limit: 2, After: string(calls[1].ID)})
	f.equal(got, err, calls[2:4])
	got, _, err = f.s.SearchCalls(ctx, everything, store.CallFilter{}, store.Page{After: string(calls[2].ID)})
	f.equal(got, err, []store.Call{calls[1], calls[0]})
	a, b := f.open("a"), f.open("b")
	conferences, err := f.s.ListConferences(ctx, f.own, "", false, store.Page{Newest: true})
	f.equal(conferences, err, []store.Conference{b, a})
	conferences, err = f.s.ListConferences(ctx, f.own, "", false, store.Page{Newest: true, After: string(b.ID)})
	f.equal(conferences, err, []store.Conference{a})
}
