package contract

import (
	"context"
	"errors"
	"strings"
	"time"

	"github.com/conclave-voice/conclave/store"
)

var officeTests = []test{
	{"a SIP domain and its users belong to one customer", testSIPDomains},
	{"office settings are edited atomically", testOfficeSettings},
	{"extensions are unique within a customer", testExtensionsOfUsers},
	{"users and groups share the extensions", testExtensionsOfGroups},
	{"an extension follows its user", testExtensionFollowsUser},
	{"a search finds only the users of one customer", testSearchOfUsers},
	{"a draft swaps extensions", testDraftSwapsExtensions},
	{"the inventory names a user without a location", testUnlocatedUsers},
	{"the inventory names an office without a number", testOfficeWithoutNumber},
}

func officeUser(name string, account store.AccountID, extension string) store.SIPUser {
	return store.SIPUser{ID: store.NewUserID(), Username: name, Realm: "r", AccountID: account, Extension: extension,
		HA1MD5: strings.Repeat("a", 32), HA1SHA256: strings.Repeat("b", 64)}
}

// hasExtension checks which user an extension leads to; an empty name means none.
func (f *fixture) hasExtension(c store.CustomerID, extension, name string) {
	f.Helper()
	u, err := f.s.SIPUserByExtension(f.Context(), c, extension)
	if name == "" {
		f.is(err, store.ErrNotFound)
	} else {
		f.equal(u.Username, err, name)
	}
}

func testOfficeSettings(f *fixture) {
	ctx, id := f.Context(), f.customer.ID
	_, err := f.s.Office(ctx, id)
	f.is(err, store.ErrNotFound)
	want := store.Office{CustomerID: id, VoiceMail: true, RingTime: 15 * time.Second, ParkTime: time.Minute,
		Codes: map[store.Feature]string{store.FeaturePark: "70", store.FeatureRedial: ""}, SpeedDials: map[string]string{"1": "bob"}}
	got, err := f.s.EditOffice(ctx, id, func(o *store.Office) error { *o = want.Clone(); return nil })
	f.equal(got, err, want)
	for _, edit := range []func(*store.Office){
		func(o *store.Office) { o.RingTime = store.MaxRingTime + time.Second },
		func(o *store.Office) { o.Codes[store.FeaturePark] = "*97" },
		func(o *store.Office) { o.Codes[store.FeaturePickup] = "49" },
		func(o *store.Office) { o.Codes["teleport"] = "*1" },
		func(o *store.Office) { o.SpeedDials["1000"] = "bob" },
		func(o *store.Office) { o.SpeedDials["2"] = "bob\r\nVia: x" },
	} {
		_, err = f.s.EditOffice(ctx, id, func(o *store.Office) error { edit(o); return nil })
		f.is(err, store.ErrInvalid)
	}
	got, err = f.s.Office(ctx, id)
	f.equal(got, err, want)
	_, err = f.s.EditOffice(ctx, store.NewCustomerID(), func(*store.Office) error { return nil })
	f.is(err, store.ErrNotFound)

	const editors = 4
	parallel(editors, func(i int) {
		_, err := f.s.EditOffice(ctx, id, func(o *store.Office) error { o.SpeedDials[name("", i)[2:]] = "ann"; return nil })
		f.is(err, nil)
	})
	got, err = f.s.Office(ctx, id)
	f.equal(len(got.SpeedDials), err, 1+editors)
}

func addEmergencyRoute(f *fixture) {
	ctx := f.Context()
	carrier := store.Carrier{ID: store.NewCarrierID(), Name: "gateway", Address: "192.0.2.1", Transport: "udp"}
	f.must(f.s.PutCarrier(ctx, carrier))
	f.must(f.s.CreateRoute(ctx, store.Route{ID: store.NewRouteID(), CarrierID: carrier.ID, Weight: 1, Kind: store.RouteEmergency}))
}

func testOfficeWithoutNumber(f *fixture) {
	ctx := f.Context()
	addEmergencyRoute(f)
	other, _, _ := f.tenant("other", 0)
	got, err := f.s.Inventory(ctx)
	f.equal(got.WithoutNumber, err, "") // nobody has phones
	f.must(f.s.PutSIPUser(ctx, officeUser("ann", f.account.ID, "201")))
	for _, c := range []struct {
		digits string
		owner  store.CustomerID
		want   string
	}{
		{"4930111", "", f.customer.Name},
		{"4930222", other.ID, f.customer.Name},
		{"493033", f.customer.ID, f.customer.Name},
		{"4930444", f.customer.ID, ""},
	} {
		n := number(c.digits)
		n.CustomerID = c.owner
		f.must(f.s.CreateAccessNumber(ctx, n))
		got, err = f.s.Inventory(ctx)
		f.equal(got.WithoutNumber, err, c.want)
	}
}

func testUnlocatedUsers(f *fixture) {
	ctx := f.Context()
	addEmergencyRoute(f)
	f.must(f.s.PutSIPUser(ctx, officeUser("ann", f.account.ID, "201")))
	f.must(f.s.PutSIPUser(ctx, officeUser("bob", f.account.ID, "202")))
	location := store.Location{Address: store.CivicAddress{Country: "DE", City: "Berlin", Street: "Ringstraße"}}
	for _, user := range []string{"ann", "bob"} {
		got, err := f.s.Inventory(ctx)
		f.equal([]string{got.Unlocated.Customer, got.Unlocated.User}, err, []string{f.customer.Name, user})
		location.Users = append(location.Users, user)
		_, err = f.s.EditOffice(ctx, f.customer.ID, func(o *store.Office) error {
			o.Emergency.Locations = map[string]store.Location{"office": location}
			return nil
		})
		f.must(err)
	}
	got, err := f.s.Inventory(ctx)
	f.equal(got.Unlocated.User, err, "")
}

func testExtensionsOfUsers(f *fixture) {
	ctx := f.Context()
	other, _, otherAccount := f.tenant("other", 0)
	alice := officeUser("alice", f.account.ID, "101")
	alice.PickupGroup, alice.VoiceMail, alice.Email = "sales", store.SwitchOff, "alice@example.com"
	f.must(f.s.PutSIPUser(ctx, alice))
	f.must(f.s.PutSIPUser(ctx, alice))
	f.must(f.s.PutSIPUser(ctx, officeUser("zoe", otherAccount.ID, "101")))
	f.must(f.s.PutSIPUser(ctx, officeUser("bob", f.account.ID, "")))
	f.must(f.s.PutSIPUser(ctx, officeUser("carol", f.account.ID, "")))
	alice.ExtensionOwner = f.customer.ID
	got, err := f.s.SIPUserByExtension(ctx, f.customer.ID, "101")
	f.equal(got, err, alice)
	f.hasExtension(other.ID, "101", "zoe")
	f.hasExtension(f.customer.ID, "", "")
	f.is(f.s.PutSIPUser(ctx, officeUser("bob", f.account.ID, "101")), store.ErrConflict)
	for _, extension := range []string{"1234567", "*1", "a"} {
		f.is(f.s.PutSIPUser(ctx, officeUser("bob", f.account.ID, extension)), store.ErrInvalid)
	}
	f.must(f.s.DeleteSIPUser(ctx, "r", "alice"))
	f.must(f.s.PutSIPUser(ctx, officeUser("bob", f.account.ID, "101")))
}

func testSearchOfUsers(f *fixture) {
	_, _, otherAccount := f.tenant("other", 0)
	named, foreign := officeUser("zoe", f.account.ID, "101"), officeUser("anna", f.account.ID, "")
	named.Name, foreign.Realm = "Ann Müller", "elsewhere"
	for _, u := range []store.SIPUser{
		named, foreign, officeUser("bob_1", f.account.ID, "102"), officeUser("hanna", f.account.ID, ""), officeUser("ann", otherAccount.ID, "101"),
	} {
		f.must(f.s.PutSIPUser(f.Context(), u))
	}
	for text, want := range map[string]string{"": "zoe bob_1", "ANN": "zoe hanna", "müll": "zoe", "102": "bob_1", "_": "bob_1", "%": "", "!": ""} {
		users, err := f.s.SearchSIPUsers(f.Context(), store.UserSearch{Customer: f.customer.ID, Realm: "r", Text: text, Limit: 2})
		var names []string
		for _, u := range users {
			names = append(names, u.Username)
		}
		f.equal(text+": "+strings.Join(names, " "), err, text+": "+want)
	}
}

func testExtensionsOfGroups(f *fixture) {
	ctx := f.Context()
	sales := store.Group{ID: store.NewGroupID(), CustomerID: f.customer.ID, AccountID: f.account.ID, Name: "Sales", Extension: "101",
		GroupSettings: store.GroupSettings{Kind: store.GroupRing, Strategy: store.RingAll}, CreatedAt: t0}
	f.must(f.s.PutSIPUser(ctx, officeUser("alice", f.account.ID, "101")))
	f.is(f.s.PutGroup(ctx, sales), store.ErrConflict)
	sales.Extension = "200"
	f.must(f.s.PutGroup(ctx, sales))
	f.is(f.s.PutSIPUser(ctx, officeUser("bob", f.account.ID, "200")), store.ErrConflict)
	_, _, otherAccount := f.tenant("other", 0)
	f.must(f.s.PutSIPUser(ctx, officeUser("bob", otherAccount.ID, "200")))

	f.must(f.s.PutSIPUser(ctx, officeUser("bob", otherAccount.ID, "")))
	for _, name := range []string{"sales", "SALES", "200", "101"} { // a user of that name would get their calls
		f.is(f.s.PutSIPUser(ctx, officeUser(name, f.account.ID, "")), store.ErrConflict)
		f.is(f.s.RenameSIPUser(ctx, "bob", officeUser(name, f.account.ID, "")), store.ErrConflict)
		f.must(f.s.PutSIPUser(ctx, officeUser(name, otherAccount.ID, "")))
		f.is(f.s.PutSIPUser(ctx, officeUser(name, f.account.ID, "")), store.ErrConflict)
		f.must(f.s.DeleteSIPUser(ctx, officeUser(name, "", "").Realm, name))
	}
	f.must(f.s.RenameSIPUser(ctx, "alice", officeUser("101", f.account.ID, "101")))
}

func testExtensionFollowsUser(f *fixture) {
	ctx := f.Context()
	other, _, otherAccount := f.tenant("other", 0)
	u := officeUser("alice", f.account.ID, "101")
	f.must(f.s.PutSIPUser(ctx, u))
	u.Username = "alicia"
	f.must(f.s.RenameSIPUser(ctx, "alice", u))
	f.hasExtension(f.customer.ID, "101", "alicia")

	f.must(f.s.PutSIPUser(ctx, officeUser("zoe", otherAccount.ID, "101")))
	u.AccountID = otherAccount.ID
	f.is(f.s.PutSIPUser(ctx, u), store.ErrConflict)
	u.Extension = "102"
	f.must(f.s.PutSIPUser(ctx, u))
	f.hasExtension(other.ID, "102", "alicia")
	f.hasExtension(f.customer.ID, "101", "")
}

func testDraftSwapsExtensions(f *fixture) {
	user := func(name, extension string) store.SIPUser { return officeUser(name, f.account.ID, extension) }
	for _, u := range []store.SIPUser{user("alice", "101"), user("bob", "102"), user("carol", "103")} {
		f.must(f.s.PutSIPUser(f.Context(), u))
	}
	f.must(f.s.Draft(f.Context(), func(ctx context.Context, d store.Draft) (err error) {
		for _, u := range []store.SIPUser{user("alice", ""), user("bob", "101"), user("alice", "102"), user("carol", ""), user("dan", "103")} {
			err = errors.Join(err, d.PutSIPUser(ctx, u))
		}
		return err
	}))
	for extension, name := range map[string]string{"101": "bob", "102": "alice", "103": "dan"} {
		f.hasExtension(f.customer.ID, extension, name)
	}
}
