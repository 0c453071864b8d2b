package trunk

import (
	"net/netip"
	"testing"

	"github.com/conclave-voice/conclave/internal/telephone"
	"github.com/conclave-voice/conclave/sip/signaling"
	"github.com/conclave-voice/conclave/store"
)

// inbound has the user parts of an INVITE.
type inbound struct{ uri, calledParty, to string }

func (i inbound) RequestURI() signaling.Party  { return signaling.Party{User: i.uri} }
func (i inbound) CalledParty() signaling.Party { return signaling.Party{User: i.calledParty} }
func (i inbound) To() signaling.Party          { return signaling.Party{User: i.to} }

func TestCallsToARegisteredContact(t *testing.T) {
	var d CarrierHealth
	d.latest.Store(&known{
		carriers: []store.Carrier{{Username: "c1234", Registers: true}, {Username: "49890", Registers: true}, {Username: "static"}},
		numbers:  []store.AccessNumber{{Number: "49890"}, {Number: "49891"}, {Number: "49892"}},
	})
	for in, want := range map[inbound]string{
		{"c1234", "+49891", "+49892"}: "49891",
		{"c1234", "", "+49892"}:       "49892",
		{"c1234", "c1234", "+49892"}:  "49892", // the header has the address of record
		{"c1234", "+4940", "+49892"}:  "49892",
		{"c1234", "", "+4940"}:        "4940", // for the record of the refusal
		{"c1234", "", "bob"}:          "c1234",
		{"49890", "49890", "+49891"}:  "49891",
		{"49890", "", "+4940"}:        "49890", // forwarded to the number that is also the user name
		{"static", "+49891", ""}:      "",
		{"49892", "+49891", "+49891"}: "",
	} {
		if got, is := d.Called(in, telephone.Country{}); got.Key() != want || is != (want != "") {
			t.Errorf("%v: %q, %v", in, got.Key(), is)
		}
	}
}

// Only a carrier's own host gets its password. Of several accounts there, the one that was called answers.
func TestLoginForAnInboundCall(t *testing.T) {
	first := store.Carrier{ID: "a", Address: "192.0.2.1", Transport: "udp", Username: "first", Password: "1"}
	second := store.Carrier{ID: "b", Address: "192.0.2.1", Transport: "udp", Username: "second", Password: "2"}
	d, _ := deskOf(first)
	d.latest.Store(&known{carriers: []store.Carrier{first, second}})
	for _, c := range d.unknown(d.latest.Load().carriers) {
		d.find(t.Context(), c)
	}
	for _, c := range []struct{ challenger, user, want string }{
		{"192.0.2.1:5060", "49891", "1"}, {"192.0.2.1:40000", "second", "2"}, {"192.0.2.2:5060", "first", ""},
	} {
		var got string
		if login := d.Login(netip.MustParseAddrPort(c.challenger), c.user); login != nil {
			got = login.Password
		}
		if got != c.want {
			t.Errorf("%+v: the password is %q", c, got)
		}
	}
}
