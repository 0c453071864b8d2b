package trunk

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/hashicorp/go-hclog"
	"github.com/jonboulle/clockwork"

	"github.com/conclave-voice/conclave/callflow/dialplan/routing"
	"github.com/conclave-voice/conclave/media/offeranswer"
	"github.com/conclave-voice/conclave/sip/signaling"
	"github.com/conclave-voice/conclave/store"
	"github.com/conclave-voice/conclave/store/money"
)

// redirector gives its responses in turn, and then answers. It records the requests and their keying.
type redirector struct {
	responses []error
	requests  []signaling.DialRequest
	keyings   []offeranswer.Keying
}

func (r *redirector) Encrypt(p offeranswer.Profile) { r.keyings = append(r.keyings, p.Keying) }

func (r *redirector) Dial(_ context.Context, request signaling.DialRequest, _ []string) error {
	if r.requests = append(r.requests, request); len(r.requests) > len(r.responses) {
		return nil
	}
	return r.responses[len(r.requests)-1]
}

func moved(contacts ...string) error {
	return &signaling.StatusError{Status: 302, Reason: "Moved Temporarily", Contacts: contacts}
}

// priced has one carrier with a route to Germany. A number's last digit is its price for the customer, and the one before
// that its cost.
type priced struct {
	catalogue
	carrier store.Carrier
}

func (p *priced) ListCarriers(context.Context, store.Page) ([]store.Carrier, error) {
	return []store.Carrier{p.carrier}, nil
}

func (*priced) TariffNamed(context.Context, string) (store.Tariff, error) {
	return store.Tariff{Currency: "EUR"}, nil
}

func (*priced) RateFor(_ context.Context, a store.Account, _ store.Service, number string, _ time.Time) (store.Rate, error) {
	digit := number[len(number)-1]
	if a.TariffID == "cost" {
		digit = number[len(number)-2]
	}
	return store.Rate{Price: store.Price{PerMinute: money.Amount(digit)}}, nil
}

// redirected calls +4955 through a carrier with TLS, for an account that may not call +4911.
func redirected(t *testing.T, policy store.RedirectPolicy, responses ...error) (Try, *redirector) {
	c := exampleCarrier(store.CarrierSIP{Redirects: policy, RedirectHosts: []string{"*.example.org"}, Headers: []string{"X-Token: t"}})
	c.Address, c.Transport, c.TariffID = "192.0.2.1", store.TransportTLS, "cost"
	clock, phone := clockwork.NewFakeClock(), &redirector{responses: responses}
	book := NewRouteTable(&priced{catalogue{routes: []store.Route{{CarrierID: c.ID, Prefix: "49", Weight: 1}}}, c}, clock)
	d := NewCarrierHealth(book, nil, func() (int, int) { return 0, 1 }, clock, hclog.NewNullLogger())
	tries, _ := d.Dial(t.Context(), phone, []routing.Route{{Carrier: c}}, Call{To: "4955",
		MayCall: func(_ context.Context, number string) (store.Account, error) {
			if number == "4911" {
				return store.Account{}, errors.New("a forbidden destination")
			}
			return store.Account{TariffID: "price"}, nil
		}}, time.Minute)
	return tries[0], phone
}

func TestRedirectsThatAreFollowed(t *testing.T) {
	for _, c := range []struct {
		policy        store.RedirectPolicy
		contact, want string
		foreign       bool
	}{
		{store.RedirectsSameNumber, "sip:4955@192.0.2.1:5071", "sip:+4955@192.0.2.1:5071;transport=tls", false},
		{store.RedirectsSameNumber, "sip:+4955;npdi;rn=+4940;tgrp=dear@192.0.2.1;x=y?Route=a",
			"sip:+4955;npdi;rn=+4940@192.0.2.1;transport=tls;user=phone", false},
		{store.RedirectsSameNumber, "sips:gw.example.org", "sip:+4955@gw.example.org;transport=tls", true},
		{store.RedirectsAnyNumber, "sip:+4944@192.0.2.1", "sip:+4944@192.0.2.1;transport=tls", false},
		{store.RedirectsAnyNumber, "tel:+493055", "sip:+493055@192.0.2.1;transport=tls", false},
	} {
		try, phone := redirected(t, c.policy, moved("<"+c.contact+">"))
		r := phone.requests[len(phone.requests)-1]
		token := slices.Contains(r.Headers, signaling.Header{Name: "X-Token", Value: "t"})
		if try.Outcome != Answered || r.Target != c.want || (r.Credentials == nil) != c.foreign || token == c.foreign ||
			slices.Contains(phone.keyings, offeranswer.Plain) {
			t.Errorf("%s: %+v after %+v", c.contact, try, r)
		}
	}
}

func TestRedirectsThatAreRefused(t *testing.T) {
	for _, c := range []struct {
		policy       store.RedirectPolicy
		contact, why string
	}{
		{"", "sip:+4955@192.0.2.1:5071", "policy is off"},
		{store.RedirectsSameNumber, "sip:+4944@192.0.2.1", "another number"},
		{store.RedirectsAnyNumber, "sip:+4955@192.0.2.2", "its host"},
		{store.RedirectsAnyNumber, "sip:+4955@192.0.2.1;maddr=192.0.2.2", "its host"},
		{store.RedirectsAnyNumber, "sip:+4955@gw.example.org;transport=udp", "leave TLS"},
		{store.RedirectsAnyNumber, "sip:+4955@192.0.2.1", "loop"},
		{store.RedirectsAnyNumber, "sip:+4956@192.0.2.1", "price is higher"},
		{store.RedirectsAnyNumber, "sip:+4965@192.0.2.1", "price is higher"},
		{store.RedirectsAnyNumber, "sip:+4911@192.0.2.1", "forbidden"},
		{store.RedirectsAnyNumber, "sip:+4311@192.0.2.1", "no route"},
		{store.RedirectsAnyNumber, "sip:0900@192.0.2.1", "not an international number"},
	} {
		try, phone := redirected(t, c.policy, moved("<"+c.contact+">"))
		if try.Outcome != Failed || try.Status != 302 || len(phone.requests) != 1 || !strings.Contains(try.Reason, c.why) {
			t.Errorf("%s: %+v", c.contact, try)
		}
	}
}

func TestALocalNumberIsNotRedirectedAbroad(t *testing.T) {
	carrier := exampleCarrier(store.CarrierSIP{Redirects: store.RedirectsAnyNumber})
	carrier.Before = ""
	c := Call{To: "4955", MayCall: func(_ context.Context, number string) (store.Account, error) {
		return store.Account{}, errors.New("asked for +" + number)
	}}
	for user, want := range map[string]string{
		"2079460000":                             "asked for +2079460000",
		"2079460000;Phone-Context=+44":           "not an international number",
		"2079460000;phone-context=example.co.uk": "not an international number",
	} {
		if _, err := new(CarrierHealth).redirectedUser(t.Context(), carrier, c, user); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%s: %v, want %q", user, err, want)
		}
	}
}

func TestContactsOfRedirectsAreTriedInOrder(t *testing.T) {
	contacts := moved("<sip:c.example.org>;q=0.1", "<sip:a.example.org>", "<sip:b.example.org>;q=0.5")
	try, phone := redirected(t, store.RedirectsSameNumber, contacts, signaling.ErrTimeout, &signaling.StatusError{Status: 486})
	if try.Outcome != Busy || len(phone.requests) != 3 || !strings.Contains(phone.requests[2].Target, "@b.") {
		t.Errorf("%+v after %+v", try, phone.requests)
	}
	var endless []error
	for i := range 20 {
		endless = append(endless, moved(fmt.Sprintf("<sip:gw%d.example.org>", i)))
	}
	try, phone = redirected(t, store.RedirectsSameNumber, endless...)
	if len(phone.requests) != 1+maxRedirects || !strings.Contains(try.Reason, "the limit is 5") {
		t.Errorf("%d requests: %+v", len(phone.requests), try)
	}
}

// A carrier that refuses SRTP is not offered plain RTP, and the next carrier is offered its own profile.
func TestNoFallbackToPlainRTP(t *testing.T) {
	routes, phone := carriers("a", "b"), &redirector{responses: []error{&signaling.StatusError{Status: 488}}}
	routes[0].Carrier.Transport = store.TransportTLS
	d := NewCarrierHealth(nil, nil, func() (int, int) { return 0, 1 }, clockwork.NewFakeClock(), hclog.NewNullLogger())
	tries, _ := d.Dial(t.Context(), phone, routes, Call{To: "1"}, time.Minute)
	if tried(tries) != "ab" || !slices.Equal(phone.keyings, []offeranswer.Keying{offeranswer.SDES, offeranswer.Plain}) ||
		!strings.Contains(tries[0].Reason, "SRTP") {
		t.Errorf("%+v, offered %q", tries, phone.keyings)
	}
}

func TestProxiesAndRedirectHostsCountAsTheCarrier(t *testing.T) {
	c := store.Carrier{Address: "192.0.2.1", Transport: "udp", SIP: store.CarrierSIP{Proxy: "192.0.2.2", RedirectHosts: []string{"192.0.2.3"}}}
	b := NewRouteTable(&priced{carrier: c}, clockwork.NewFakeClock())
	for host, want := range map[string]bool{"192.0.2.1": true, "192.0.2.2": true, "192.0.2.3": true, "192.0.2.4": false} {
		if got, err := b.IsCarrier(t.Context(), signaling.Contact{URI: "sip:1@" + host, Host: host}); err != nil || got != want {
			t.Errorf("%s: %v, %v", host, got, err)
		}
	}
}
