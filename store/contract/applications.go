package contract

import "github.com/conclave-voice/conclave/store"

var applicationTests = []test{{"Applications", testApplications}, {"EventsOfCalls", testEventsOfCalls}}

// An application is its customer's alone, is found by id and name, and stays while a number leads to it.
func testApplications(f *fixture) {
	ctx := f.Context()
	stranger, _, theirs := f.tenant("two", 0)
	menu := store.Program{ID: store.NewApplicationID(), CustomerID: f.customer.ID, AccountID: f.account.ID, Name: "menu", URL: "wss://example.com/",
		Dialect: store.DialectJambonz, Carriers: []string{"Premium", "Tele 2"},
		Variables: map[string]string{"greeting": "Grüß Gott"}, Secret: "s", Phones: true, Trusted: []string{"pbx.example.com"}, HomeSite: "a", CreatedAt: t0}
	desk := store.Program{ID: store.NewApplicationID(), CustomerID: f.customer.ID, AccountID: f.account.ID, Name: "desk", Script: "hooks: {}", Phones: true, CreatedAt: t0}
	other := store.Program{ID: store.NewApplicationID(), CustomerID: stranger.ID, AccountID: theirs.ID, Name: "menu", URL: "https://example.com/", CreatedAt: t0}
	for _, p := range []store.Program{menu, menu, other} {
		f.must(f.s.PutApplication(ctx, p))
	}
	got, err := f.s.Application(ctx, f.own, "menu")
	f.equal(got, err, menu)
	got, err = f.s.Application(ctx, everything, string(other.ID))
	f.equal(got, err, other)
	_, err = f.s.Application(ctx, everything, "menu")
	f.is(err, store.ErrConflict)
	_, err = f.s.Application(ctx, f.own, string(other.ID))
	f.is(err, store.ErrNotFound)

	f.must(f.s.PutApplication(ctx, desk))
	got, err = f.s.PhonesApplication(ctx, f.account.ID)
	f.equal(got, err, desk)
	menu.Phones = false
	got, err = f.s.OldestApplication(ctx, f.account.ID)
	f.equal(got, err, menu)
	list, err := f.s.ListApplications(ctx, f.own, store.Page{})
	f.equal(list, err, []store.Program{menu, desk})
	desk.Name = menu.Name
	f.is(f.s.PutApplication(ctx, desk), store.ErrConflict)
	desk.Script, desk.URL = "", "ftp://example.com/"
	f.is(f.s.PutApplication(ctx, desk), store.ErrInvalid)

	n := number("4989")
	n.Application, n.ApplicationID, n.CustomerID = store.ApplicationProgram, menu.ID, f.customer.ID
	f.must(f.s.CreateAccessNumber(ctx, n))
	found, err := f.s.AccessNumberByNumber(ctx, n.Number)
	f.equal(found, err, n)
	f.inUse(f.s.DeleteApplication(ctx, f.own, menu.ID), "4989")
	f.must(f.s.DeleteAccessNumber(ctx, n.ID))
	f.is(f.s.DeleteApplication(ctx, f.own, other.ID), store.ErrNotFound)
	f.must(f.s.DeleteApplication(ctx, f.own, menu.ID))
	_, err = f.s.Application(ctx, f.own, "menu")
	f.is(err, store.ErrNotFound)
}

// Only webhooks that name events of calls get them, and each once.
func testEventsOfCalls(f *fixture) {
	ctx := f.Context()
	money := store.Webhook{ID: store.NewWebhookID(), CustomerID: f.customer.ID, URL: "https://example.com/", Secret: "s", CreatedAt: t0}
	calls := money
	calls.ID, calls.Events = store.NewWebhookID(), []store.EventType{store.EventCallEnded}
	f.must(f.s.CreateWebhook(ctx, money))
	f.must(f.s.CreateWebhook(ctx, calls))
	list, err := f.s.StreamWebhooks(ctx)
	f.equal(list, err, []store.Webhook{calls})
	e := store.Event{ID: store.NewEventID(), WebhookID: calls.ID, Type: store.EventCallEnded, At: t0, Data: []byte(`{"id":"x"}`), DueAt: t0}
	for range 2 {
		f.must(f.s.PutEvents(ctx, calls.ID, []store.Event{e}))
	}
	told, err := f.s.ListEvents(ctx, f.own, calls.ID, store.Page{})
	f.equal(told, err, []store.Event{e})
	f.is(f.s.PutEvents(ctx, store.NewWebhookID(), []store.Event{e}), store.ErrNotFound)
}
