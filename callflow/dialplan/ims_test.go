package dialplan

import (
	"errors"
	"fmt"
	"testing"

	"github.com/conclave-voice/conclave/callflow/rights"
	"github.com/conclave-voice/conclave/internal/telephone"
	"github.com/conclave-voice/conclave/store"
)

// subscribers is a catalogue in which all users present one number, which leads to bob.
type subscribers struct{ catalogue }

func (s subscribers) AccessNumber(n telephone.Number) (store.AccessNumber, error) {
	own, err := s.catalogue.AccessNumber(n)
	if own.Number == "4930777000" {
		own.Forwarding.Contact = "sip:bob@conclave"
	}
	return own, err
}

func (s subscribers) User(name string) (store.SIPUser, store.CustomerID) {
	u, customer := s.catalogue.User(name)
	u.Number = "4930777000"
	return u, customer
}

func TestCallsThatReturnToTheIMS(t *testing.T) {
	orig, toBob := store.IMSSession{User: "ann"}, store.IMSSession{User: "bob", Terminating: true}
	for _, c := range []struct {
		session store.IMSSession
		to      Destination
		want    string
	}{
		{orig, Number("+33123456789"), "carrier 33123456789"}, // which has no route
		{orig, Number("+4930777000"), "carrier 4930777000"},
		{orig, User("bob"), "carrier 4930777000"},
		{orig, User("101"), "user 101"},
		{orig, Number("+18003569377"), "own-number 18003569377"},
		{toBob, URI("sip:bob@conclave"), "user bob"},
		{store.IMSSession{Number: "18003569377", Terminating: true}, Number("+18003569377"), "carrier 18003569377"},
	} {
		target, err := Resolve(Request{To: c.to, Customer: "acme", IMS: &c.session}, subscribers{})
		if got := fmt.Sprint(target.Kind, " ", target.Name); got != c.want || err != nil {
			t.Errorf("%s in %+v: %s, %v; want %s", c.to, c.session, got, err, c.want)
		}
	}
	for _, to := range []Destination{User("bob"), Number("+33123456789")} {
		if _, err := Resolve(Request{To: to, Customer: "acme", IMS: &orig, Actor: userOf("main", false)}, subscribers{}); !errors.Is(err, rights.ErrCallsOut) {
			t.Errorf("%s by a user without outside calls: %v", to, err)
		}
	}
}
