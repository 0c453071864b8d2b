package contract

import (
	"slices"
	"time"

	"github.com/conclave-voice/conclave/store"
)

func searching(text string) store.Page { return store.Page{Search: store.NewSearch(text)} }

func testSearchText(f *fixture) {
	const alphabets = "АБВГДЕЖЗИЙКЛМНОПРСТУФХЦЧШЩЪЫЬЭЮЯΑΒΓΔΕΖΗΘΙΚΛΜΝΞΟΠΡΣΤΥΦΧΨΩԱԲԳԴԵԶԷԸԹԺԻԼԽԾԿՀՁՂՃՄՅՆՇՈՉՊՋՌՍՎՏՐՑՒՓՔՕՖÀÁÂÃÄÅ"
	rooms := map[string]store.Room{}
	for _, name := range []string{"Sales", "ÄRZTE Süd", "100% sure", "a_b", `it's a\b!`, "Οδός", "İzmir", "会议室", alphabets} {
		rooms[name] = f.createRoom(f.room(name, "", ""))
	}
	for text, name := range map[string]string{
		"ALE": "Sales", " ärzte \u00a0SÜD\n": "ÄRZTE Süd", "a\u0308rz": "ÄRZTE Süd", "\u200bsales\x00": "Sales",
		"%": "100% sure", "_": "a_b", `'s a\`: `it's a\b!`, "!": `it's a\b!`,
		"ΟΔΌΣ": "Οδός", "izmir": "İzmir", "议": "会议室", store.Fold(alphabets): alphabets,
		"s_les": "", "s%s": "", "\xff": "", "sales " + rooms["Sales"].GuestCode: "",
	} {
		var want []store.Room
		if name != "" {
			want = append(want, rooms[name])
		}
		got, err := f.s.ListRooms(f.Context(), f.own, searching(text))
		f.equal(got, err, want)
		if matches := store.NewSearch(text).Matches(name); matches != (name != "") {
			f.Errorf("%q matches %q: %t", text, name, matches)
		}
	}
	page := searching("S")
	page.After, page.Limit = string(rooms["Sales"].ID), 2
	got, err := f.s.ListRooms(f.Context(), f.own, page)
	f.equal(got, err, []store.Room{rooms["ÄRZTE Süd"], rooms["100% sure"]})
}

func testSearchHides(f *fixture) {
	ctx := f.Context()
	plain, open := f.createRoom(f.room("Plain", "1111", "2222")), f.room("Open", "3333", "4444")
	open.GuestRole = store.RoleModerator
	f.createRoom(open)
	for text, want := range map[string][]store.Room{"2222": {plain}, "1111": nil, "4444": nil, f.customer.Name: nil} {
		got, err := f.s.ListRooms(ctx, f.own, searching(text))
		f.equal(got, err, want)
	}
	other, _, _ := f.tenant("two", 0)
	theirs := store.Scope{CustomerID: other.ID}
	got, err := f.s.ListRooms(ctx, theirs, searching("plain"))
	f.equal(got, err, []store.Room(nil))

	// Nobody learns that another customer has a person with the same address.
	twin := f.person("ann@example.com")
	twin.ID, twin.CustomerID = store.NewPersonID(), other.ID
	f.must(f.s.CreatePerson(ctx, twin))
	for text, want := range map[string]int{"ann@": 1, "invalid": 0} {
		people, err := f.s.ListPeople(ctx, theirs, searching(text))
		f.equal(len(people), err, want)
	}
}

func count[T any](list []T, err error) (int, error) { return len(list), err }

func testSearchLists(f *fixture) {
	ctx, customer, account := f.Context(), f.customer.ID, f.account.ID
	conference := f.open("Board")
	f.begin(f.recording(conference))
	f.webhook("https://hooks.example/in")
	f.person("ann@example.com")
	f.must(f.s.CreateAccessNumber(ctx, store.AccessNumber{ID: store.NewAccessNumberID(), Number: "4989111", CodeSpace: "space",
		Application: store.ApplicationConference, CustomerID: customer, RoomID: conference.RoomID}))
	f.must(f.s.PutCallbackPhone(ctx, store.CallbackPhone{Number: "4989222", CustomerID: customer, AccountID: account, CreatedAt: t0}))
	f.must(f.s.PutPrompt(ctx, store.Prompt{ID: store.NewPromptID(), CustomerID: customer, Name: "welcome", File: "Hello.wav",
		Length: time.Second, CreatedAt: t0}, []byte("sound")))
	f.must(f.s.PutProduct(ctx, store.Product{ID: store.NewProductID(), Name: "Business", Currency: "USD"}))
	f.must(f.s.PutCarrier(ctx, store.Carrier{ID: store.NewCarrierID(), Name: "Gateway", Address: "192.0.2.1", Transport: "udp"}))
	reseller := store.Scope{CustomerID: "reseller", Customers: store.NewCustomerSet(customer, "another")}
	for _, sc := range []store.Scope{everything, f.own, reseller} {
		for _, c := range []struct {
			finds   []string
			byOwner bool
			list    func(store.Page) (int, error)
		}{
			{[]string{"ON"}, true, func(p store.Page) (int, error) { return count(f.s.ListCustomers(ctx, sc, p)) }},
			{[]string{"ON"}, true, func(p store.Page) (int, error) { return count(f.s.ListAccounts(ctx, sc, p)) }},
			{[]string{"ON"}, false, func(p store.Page) (int, error) { return count(f.s.ListTariffs(ctx, p)) }},
			{[]string{"busi"}, false, func(p store.Page) (int, error) { return count(f.s.ListProducts(ctx, p)) }},
			{[]string{"gate", "0.2.1"}, false, func(p store.Page) (int, error) { return count(f.s.ListCarriers(ctx, p)) }},
			{[]string{"9111", "board"}, true, func(p store.Page) (int, error) { return count(f.s.ListAccessNumbers(ctx, sc, p)) }},
			{[]string{"9222"}, true, func(p store.Page) (int, error) { return count(f.s.ListCallbackPhones(ctx, sc, p)) }},
			{[]string{"ANN@"}, true, func(p store.Page) (int, error) { return count(f.s.ListPeople(ctx, sc, p)) }},
			{[]string{"hooks."}, true, func(p store.Page) (int, error) { return count(f.s.ListWebhooks(ctx, sc, p)) }},
			{[]string{"welc", "hello"}, true, func(p store.Page) (int, error) { return count(f.s.ListPrompts(ctx, sc, p)) }},
			{[]string{"oar"}, true, func(p store.Page) (int, error) { return count(f.s.RoomsNamed(ctx, sc, "Board", p)) }},
			{[]string{"oar"}, false, func(p store.Page) (int, error) { return count(f.s.ConferencesNamed(ctx, sc, "Board", p)) }},
			{[]string{"oar"}, false, func(p store.Page) (int, error) { return count(f.s.ListConferences(ctx, sc, "", true, p)) }},
			{[]string{"oar"}, false, func(p store.Page) (int, error) {
				return count(f.s.ListRecordings(ctx, sc, store.RecordingFilter{}, p))
			}},
		} {
			finds := c.finds
			if c.byOwner && sc != f.own {
				finds = append(finds, f.customer.Name)
			}
			for _, text := range append(finds, "nöthing") {
				if n, err := c.list(searching(text)); err != nil || (n == 1) != slices.Contains(finds, text) {
					f.Errorf("the list with %q, in %+v: %q finds %d, %v", c.finds, sc, text, n, err)
				}
			}
		}
	}
}
