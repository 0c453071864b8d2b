package server

import (
	"context"
	"errors"
	"net/netip"
	"strings"
	"unicode/utf8"

	"github.com/conclave-voice/conclave/sip/capture/ondemand"
	"github.com/conclave-voice/conclave/store"
)

// newCaptures wires SIP captures on demand.
func (n *Node) newCaptures() *ondemand.Coordinator {
	config := ondemand.Config{Place: n.run.Place, Clock: n.clock, IsOwn: n.own.has, CustomerOf: n.customerOf,
		Correlation: n.observers.Messages.Correlation}
	return &ondemand.Coordinator{Recorder: ondemand.NewRecorder(config)}
}

// mirror gives a SIP message to the captures on demand, and to the capture server.
func (n *Node) mirror(network string, from, to netip.AddrPort, raw []byte) {
	n.captures.Recorder.Message(network, from, to, raw)
	if n.observers.Capture != nil {
		n.observers.Capture.Message(network, from, to, raw)
	}
}

// customerOf returns the customer who has a SIP user or an access number, or "".
func (n *Node) customerOf(ctx context.Context, party string) (store.CustomerID, error) {
	if !utf8.ValidString(party) || strings.ContainsRune(party, 0) { // a database would refuse the query
		return "", nil
	}
	reader := n.storage.Reader
	var account store.Account
	user, err := reader.SIPUser(ctx, n.config.Calls.Realm, party)
	if err == nil {
		account, err = reader.Account(ctx, store.Scope{}, user.AccountID)
	}
	if !errors.Is(err, store.ErrNotFound) {
		return account.CustomerID, err
	}
	for form := range n.checked.country.Read(party).Forms() {
		if number, err := reader.AccessNumberByNumber(ctx, form); !errors.Is(err, store.ErrNotFound) {
			return number.CustomerID, err
		}
	}
	return "", nil
}
