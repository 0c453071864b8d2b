package dialplan

import (
	"errors"
	"strings"
	"testing"

	"github.com/conclave-voice/conclave/callflow/dialplan/routing"
	"github.com/conclave-voice/conclave/callflow/rights"
	"github.com/conclave-voice/conclave/internal/telephone"
	"github.com/conclave-voice/conclave/sip/signaling"
	"github.com/conclave-voice/conclave/store"
)

// catalogue has the customers acme and other, in Germany, with carriers for German numbers only.
type catalogue struct{}

func (catalogue) Country() telephone.Country     { c, _ := telephone.In("DE"); return c }
func (catalogue) Domain(store.CustomerID) string { return "" }
func (catalogue) Realm() string                  { return "conclave" }

func (catalogue) AccessNumber(n telephone.Number) (store.AccessNumber, error) {
	for form := range n.Forms() {
		if form == "4930777000" || form == "18003569377" || form == "089555000" {
			return store.AccessNumber{Number: form}, nil
		}
	}
	return store.AccessNumber{}, store.ErrNotFound
}

func (catalogue) Service(code string) (store.Application, bool) { return "echo", code == "*43" }

func (catalogue) Room(id string) (store.Room, bool) {
	account, found := strings.CutPrefix(id, "room-of-")
	return store.Room{Name: "Weekly", AccountID: store.AccountID(account)}, found
}

func (catalogue) Owner(store.Room) (rights.Owner, error) { return rights.Owner{}, nil }

func (catalogue) User(name string) (store.SIPUser, store.CustomerID) {
	return store.SIPUser{Username: name}, map[string]store.CustomerID{"bob": "acme", "101": "acme", "4940111222": "acme", "eve": "other"}[name]
}

func (catalogue) PhonesApplication(a store.AccountID) (store.ApplicationID, bool) {
	return "pbx", a == "scripted"
}

func (catalogue) Routes(number string) ([]routing.Route, error) {
	if strings.HasPrefix(number, "49") {
		return []routing.Route{{}}, nil
	}
	return nil, nil
}

func (catalogue) Parse(uri string) (Address, error) {
	c, err := signaling.ReadContact(uri)
	return Address{URI: c.URI, User: c.User, Host: c.Host}, err
}

func (catalogue) AtCarrier(a Address) (bool, error) { return a.Host == "carrier.example", nil }

func userOf(account store.AccountID, callsOut bool) rights.Actor {
	return rights.OfUser(store.SIPUser{AccountID: account, CallsOut: callsOut})
}

func TestResolve(t *testing.T) {
	called := func(name string) Destination { return Called(name, catalogue{}.Country().Read(name)) }
	for _, c := range []struct {
		origin  Origin
		to      Destination
		account store.AccountID
		barred  bool
		want    string
		err     error
	}{
		{origin: FromAPI, to: Number("040 / 555 000"), want: "carrier 4940555000"},
		{origin: FromAPI, to: Number("030 777000"), want: "own-number 4930777000"},
		{origin: FromAPI, to: Number("+49 (0)30 777000"), want: "own-number 4930777000"},
		{origin: FromAPI, to: Number("+1 800 FLOWERS"), want: "own-number 18003569377"},
		{origin: FromAPI, to: Number("+4989555000"), want: "own-number 089555000"},
		{origin: FromAPI, to: Number("bob"), want: "user bob"},
		{origin: FromRoom, to: Number("101"), want: "user 101"},
		{origin: FromRoom, to: Number("4940111222"), want: "carrier 4940111222"},
		{origin: FromRoom, to: Number("eve"), err: store.ErrInvalid},
		{origin: FromRoom, to: Number("112"), err: ErrEmergency},
		{origin: FromRoom, to: Number("+33123456789"), err: ErrNoRoute},

		{origin: FromApplication, to: User("bob@conclave"), want: "user bob"},
		{origin: FromApplication, to: User("bob@acme.example"), want: "user bob"},
		{origin: FromApplication, to: User("eve@conclave"), err: ErrUnknown},
		{origin: FromApplication, to: User("eve"), err: ErrUnknown},
		{origin: FromApplication, to: URI("sip:bob@conclave"), want: "user bob"},
		{origin: FromApplication, to: URI("sip:4940555000@pbx.example;transport=tcp"), want: "sip-host sip:4940555000@pbx.example;transport=tcp"},
		{origin: FromApplication, to: URI("sip:4940555000@carrier.example"), err: ErrNumberAtCarrier},
		{origin: FromApplication, to: URI("sip:desk@elsewhere.example"), err: ErrUntrusted},
		{origin: FromApplication, to: URI("sip:desk@pbx.example;MADDR=192.0.2.1"), err: ErrUntrusted},
		{origin: FromApplication, to: URI("sip:desk@pbx.example?Route=x"), err: store.ErrInvalid},
		{origin: FromApplication, to: URI("sip:desk@pbx.example>;x=<y"), err: store.ErrInvalid},
		{origin: FromReferral, to: URI("sip:4940111222@pbx.example"), want: "carrier 4940111222"},
		{origin: FromReferral, to: Number("4940111222"), want: "user 4940111222"},
		{origin: FromForwarding, to: URI("sip:desk@elsewhere.example"), want: "sip-host sip:desk@elsewhere.example"},
		{origin: FromForwarding, to: URI("sip:bob@conclave"), want: "user bob"},

		{origin: FromTransfer, to: Any("sip:bob@192.0.2.1:5060"), want: "user bob"},
		{origin: FromTransfer, to: Any("sip:bob@pbx.example"), want: "sip-host sip:bob@pbx.example"},
		{origin: FromTransfer, to: Any("sip:%2B4940555000@carrier.example"), want: "carrier 4940555000"},
		{origin: FromTransfer, to: Any("tel:+49-30-777000"), want: "own-number 4930777000"},
		{origin: FromTransfer, to: Any("sip:room-of-main@192.0.2.1"), want: "room room Weekly"},
		{origin: FromTransfer, to: Any("sip:room-of-other@192.0.2.1"), err: ErrUnknown},
		{origin: FromRedirect, to: Any("sip:040555000@192.0.2.1"), barred: true, err: rights.ErrCallsOut},

		{origin: FromPhone, to: called("040555000"), want: "carrier 4940555000"},
		{origin: FromPhone, to: called("040555000"), barred: true, err: rights.ErrCallsOut},
		{origin: FromPhone, to: called("030777000"), barred: true, want: "own-number 4930777000"},
		{origin: FromPhone, to: called("4940111222"), want: "user 4940111222"},
		{origin: FromPhone, to: called("*43"), want: "service *43"},
		{origin: FromPhone, to: called("040555000"), account: "scripted", want: "service 040555000"},
		{origin: FromPhone, to: called("112"), err: ErrEmergency},
		{origin: FromPhone, to: called("5550000"), err: ErrUnknown},
		{origin: FromPhone, to: called("40555000;phone-context=+49"), want: "carrier 4940555000"},
		{origin: FromPhone, to: called("4940555000;phone-context=+44"), err: ErrUnknown},
		{origin: FromPhone, to: called("040555000;phone-context=Conclave"), want: "carrier 4940555000"},
		{origin: FromPhone, to: called("02079460000;phone-context=example.co.uk"), err: ErrUnknown},
		{origin: FromPhone, to: called("040555000;phone-context="), err: ErrUnknown},
		{origin: FromPhone, to: called("4940555000;phone-context=pbx.example"), want: "carrier 4940555000"},
		{origin: FromPhone, to: called("2079460000;phone-context=example.co.uk"), err: ErrUnknown},
		{origin: FromPhone, to: called("4940555000;phone-context=+999"), err: ErrUnknown},
		{origin: FromTransfer, to: Any("tel:040555000;phone-context=conclave"), want: "carrier 4940555000"},
		{origin: FromTransfer, to: Any("tel:02079460000;phone-context=example.co.uk"), err: ErrUnknown},
		{origin: FromAPI, to: Number("tel:02079460000;phone-context=example.co.uk"), err: store.ErrInvalid},
		{origin: FromTransfer, to: Any("tel:2079460000;phone-context=example.co.uk"), err: ErrUnknown},
		{origin: FromRedirect, to: Any("sip:2079460000;phone-context=example.co.uk@192.0.2.1"), err: ErrUnknown},
		{origin: FromPhone, to: called("101;phone-context=pbx.example"), want: "user 101"},
		{origin: FromTransfer, to: Any("tel:101"), want: "user 101"},
		{origin: FromAPI, to: Number("tel:101"), want: "user 101"},
		{origin: FromAPI, to: Number("tel:112"), err: ErrEmergency},
		{origin: FromAPI, to: Number("tel:2079460000;phone-context=example.co.uk"), err: store.ErrInvalid},
		{origin: FromPhone, to: called("4901"), err: ErrUnknown},
		{origin: FromPhone, to: called("*31#040555000"), err: ErrUnknown},
		{origin: FromPhone, to: called("eve"), err: ErrUnknown},
		{origin: FromPhone, to: called("sip:desk@pbx.example"), err: ErrUnknown},
		{origin: FromNetwork, to: called("+4930777000"), want: "own-number 4930777000"},
		{origin: FromNetwork, to: called("+4940555000"), err: ErrUnknown},
		{origin: FromNetwork, to: called("bob"), err: ErrUnknown},
	} {
		r := Request{Origin: c.origin, To: c.to, Customer: "acme", Trusted: []string{"pbx.example", "carrier.example"}}
		r.Actor = userOf("main", !c.barred)
		if c.account != "" {
			r.Actor.User.AccountID = c.account
		}
		if c.origin == FromReferral {
			r.Actor = rights.Actor{RefersNumbers: true}
		}
		target, err := Resolve(r, catalogue{})
		if got := strings.TrimSpace(string(target.Kind) + " " + target.Name); got != c.want || !errors.Is(err, c.err) {
			t.Errorf("origin %d, %s: %q, %v; want %q, %v", c.origin, c.to, got, err, c.want, c.err)
		}
	}
}

func TestNumberInURI(t *testing.T) {
	for user, want := range map[string]string{"bob": "", "100": "", "123456": "", "agent1234567": "", "+4989123": "+4989123",
		"%2B4989123": "+4989123", "0900-123456": "0900-123456", "9001234567;npdi": "9001234567", "*319001234567": "*319001234567"} {
		if got := (Address{User: user}).Number(); got != want {
			t.Errorf("%s: %q, want %q", user, got, want)
		}
	}
	for uri, want := range map[string]string{"sip:49891234560p1@host": "49891234560p1", "sip:11880@host;user=phone": "11880",
		"sip:11880@host;User=Phone;transport=tcp": "11880", "sip:11880@host;user=ip": "", "sip:123456p1@host": ""} {
		a, err := catalogue{}.Parse(uri)
		if got := a.Number(); err != nil || got != want {
			t.Errorf("%s: %q, %v; want %q", uri, got, err, want)
		}
	}
}
