package trunk

import (
	"context"
	"testing"

	"github.com/jonboulle/clockwork"

	"github.com/conclave-voice/conclave/sip/signaling"
	"github.com/conclave-voice/conclave/store"
)

// catalogue has one carrier, and the routes that it is given.
type catalogue struct {
	Store
	address string // of the carrier
	routes  []store.Route
	numbers []store.AccessNumber
}

func (c *catalogue) ListRoutes(context.Context) ([]store.Route, error) { return c.routes, nil }
func (c *catalogue) ListCarriers(context.Context, store.Page) ([]store.Carrier, error) {
	return []store.Carrier{{ID: "a", Name: "a", Address: c.address, Transport: "udp"}}, nil
}
func (c *catalogue) ListAccessNumbers(context.Context, store.Scope, store.Page) ([]store.AccessNumber, error) {
	return c.numbers, nil
}

// Room finds rooms that are named as their customers are.
func (c *catalogue) Room(_ context.Context, _ store.Scope, id store.RoomID) (store.Room, error) {
	return store.Room{ID: id, CustomerID: store.CustomerID(id)}, nil
}

func TestCallsShowNoNumberOfAnotherCustomer(t *testing.T) {
	const conference = store.ApplicationConference
	b := NewRouteTable(&catalogue{numbers: []store.AccessNumber{
		{Number: "1", CodeSpace: "x", Application: conference, CustomerID: "b"},
		{Number: "2", CodeSpace: "x", Application: store.ApplicationCallback},
		{Number: "3", CodeSpace: "x", Application: conference, RoomID: "d"},
		{Number: "4", CodeSpace: "x", Application: conference, CustomerID: "a"},
		{Number: "5", CodeSpace: "y", Application: conference},
	}}, clockwork.NewFakeClock())
	for _, c := range []struct{ customer, space, from, want string }{
		{"a", "x", "", "4"}, {"b", "x", "", "1"}, {"c", "x", "", ""}, {"d", "x", "", "3"}, {"c", "y", "", "5"},
		{"a", "x", "9", "9"}, {"a", "x", "5", "5"}, {"a", "x", "1", "4"}, {"a", "x", "3", "4"}, {"d", "y", "3", "3"},
	} {
		room := store.Room{ID: store.RoomID(c.customer), CustomerID: store.CustomerID(c.customer), CodeSpace: c.space}
		if got, err := b.Shown(t.Context(), room, store.Account{Calls: store.CallLimits{From: c.from}}); err != nil || got != c.want {
			t.Errorf("%+v: %q, %v", c, got, err)
		}
	}
}

// A route that was added at another node is known here at once where it is the only one.
func TestANewRouteIsFound(t *testing.T) {
	c := &catalogue{}
	b := NewRouteTable(c, clockwork.NewFakeClock())
	for want := range 2 {
		if routes, err := b.Routes(t.Context(), "4989"); err != nil || len(routes) != want {
			t.Errorf("%d ways, %v; want %d", len(routes), err, want)
		}
		c.routes = []store.Route{{ID: "r", CarrierID: "a", Weight: 1}}
	}
}

func TestCarriersAreKnownByAddress(t *testing.T) {
	for _, c := range []struct {
		carrier, uri string
		want         bool
	}{
		{"192.0.2.1", "sip:1@192.0.2.1", true},
		{"192.0.2.1:5070", "sips:1@192.0.2.1:5061", true},
		{"192.0.2.1", "sip:1@192.0.2.2;maddr=192.0.2.1", true},
		{"192.0.2.1", "sip:1@192.0.2.2", false},
		{"2001:db8::1", "sip:1@[2001:db8:0::1]", true},
		{"localhost:5070", "sip:1@LOCALHOST:5070", true},
		{"127.0.0.1:5070", "sip:1@localhost:5070", true},
		{"127.0.0.1:5070", "sip:1@127.0.0.1:5080", false},
	} {
		to, err := signaling.ReadContact(c.uri)
		if err != nil {
			t.Fatal(err)
		}
		b := NewRouteTable(&catalogue{address: c.carrier}, clockwork.NewFakeClock())
		if got, err := b.IsCarrier(t.Context(), to); err != nil || got != c.want {
			t.Errorf("%+v: %v, %v", c, got, err)
		}
	}
}
