package contract

import (
	"strings"
	"time"

	"github.com/conclave-voice/conclave/store"
)

var brandTests = []test{{"brands", brandsAndLogos}, {"the inventory follows the catalogue", inventory}}

func brandsAndLogos(f *fixture) {
	ctx, room := f.Context(), f.createRoom(f.room("branded", "1111", "2222"))
	image := []byte{0x89, 0, 255}
	got, err := f.s.BrandOfRoom(ctx, room.ID)
	f.equal(got, err, store.Brand{})
	operators := store.Brand{Name: "Nord Telecom", Colour: "#112233", Logo: store.LogoIDOf(image)}
	got, err = f.s.EditBrand(ctx, "", store.BrandEdit{Name: new(" Nord  Telecom"), Colour: new("#112233"), Logo: &image})
	f.equal(got, err, operators)
	got, err = f.s.Brand(ctx, f.customer.ID)
	f.equal(got, err, store.Brand{CustomerID: f.customer.ID})

	_, err = f.s.EditBrand(ctx, f.customer.ID, store.BrandEdit{Logo: &image})
	f.must(err)
	_, err = f.s.EditBrand(ctx, f.customer.ID, store.BrandEdit{Name: new("Acme")})
	f.must(err)
	got, err = f.s.BrandOfRoom(ctx, room.ID)
	f.equal(got, err, store.Brand{CustomerID: f.customer.ID, Name: "Acme", Logo: operators.Logo})
	got, err = f.s.BrandOfRoom(ctx, store.NewRoomID())
	f.equal(got, err, store.Brand{})

	// An image stays while another brand has it.
	_, err = f.s.EditBrand(ctx, f.customer.ID, store.BrandEdit{Logo: new([]byte)})
	f.must(err)
	stored, err := f.s.Logo(ctx, operators.Logo)
	f.equal(stored, err, image)
	_, err = f.s.EditBrand(ctx, "", store.BrandEdit{Logo: new([]byte)})
	f.must(err)
	_, err = f.s.Logo(ctx, operators.Logo)
	f.is(err, store.ErrNotFound)

	for _, e := range []store.BrandEdit{
		{Name: new(strings.Repeat("x", store.MaxBrandName+1))}, {Colour: new("red")}, {Logo: new(make([]byte, store.MaxLogoSize+1))},
	} {
		_, err = f.s.EditBrand(ctx, "", e)
		f.is(err, store.ErrInvalid)
	}
	_, err = f.s.EditBrand(ctx, store.NewCustomerID(), store.BrandEdit{Name: new("Nobody")})
	f.is(err, store.ErrNotFound)
}

func inventory(f *fixture) {
	ctx := f.Context()
	want := store.Inventory{Tariff: true, Rate: true, ConferencingRate: true, Customer: true, Account: true}
	check := func() {
		f.Helper()
		got, err := f.s.Inventory(ctx)
		f.equal(got, err, want)
	}
	check()

	carrier := store.Carrier{ID: store.NewCarrierID(), Name: "gateway", Address: "192.0.2.1", Transport: "udp", Off: true}
	f.must(f.s.PutCarrier(ctx, carrier))
	f.must(f.s.CreateRoute(ctx, store.Route{ID: store.NewRouteID(), CarrierID: carrier.ID, Weight: 1}))
	f.must(f.s.PutRate(ctx, store.Rate{TariffID: f.tariff.ID, Service: store.ServiceOutgoing, Prefix: "49", State: store.RateBlocked,
		Price: store.Price{First: time.Minute, Next: time.Minute}}))
	f.must(f.s.DeleteRate(ctx, store.Rate{TariffID: f.tariff.ID, Service: store.ServiceConferencing}))
	call := store.Call{ID: store.NewCallID(), SIPCallID: "1", CustomerID: f.customer.ID, Direction: "in", From: "1", To: "2",
		Source: "192.0.2.1:5060", Transport: "udp", Node: store.Place{Site: "a", Node: "n1"}, StartedAt: t0}
	f.must(f.s.PutCall(ctx, call))
	want.Carrier, want.Rate, want.ConferencingRate = true, false, false
	check()

	carrier.Off, call.AnsweredAt = false, t0
	f.must(f.s.PutCarrier(ctx, carrier))
	f.must(f.s.PutCall(ctx, call))
	f.createRoom(f.room("first", "1111", "2222"))
	for _, step := range []string{"trunk", "trunk", "room"} {
		f.must(f.s.SkipSetupStep(ctx, step, true))
	}
	f.must(f.s.SkipSetupStep(ctx, "room", false))
	want.Route, want.Room, want.Skipped = true, true, []string{"trunk"}
	check()

	f.must(f.s.BeginStay(ctx, f.participant(f.open("a")), 0))
	want.Call = true
	check()
}
