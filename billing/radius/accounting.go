package radius

import (
	"encoding/json"
	"fmt"
	"strconv"
	"time"

	wire "layeh.com/radius"
	"layeh.com/radius/rfc2865"
	"layeh.com/radius/rfc2866"
	"layeh.com/radius/rfc2869"

	"github.com/conclave-voice/conclave/store"
)

// Session is a stay as it is reported in accounting records.
type Session struct {
	// User is the User-Name. Many servers identify a session by it, so it must be the same in all records of a stay: name the payer
	// by a value that is still known after a crash.
	User string
	// Stay is the xDR that the stay would have if it ended now. Start uses only the parties, the location and StartedAt.
	// Acct-Session-Time is its Duration.
	Stay store.XDR
	// SetupAt is when the call arrived; zero if unknown.
	SetupAt time.Time
	Class   [][]byte // of the Grant, if there was one
	// Outgoing marks an outbound call.
	Outgoing bool
}

// record is an accounting record queued on disk.
type record struct {
	Status  rfc2866.AcctStatusType
	At      time.Time // when it happened
	Session Session
}

// newRecord omits the fields that are never sent.
func newRecord(status rfc2866.AcctStatusType, at time.Time, s Session) record {
	s.Stay.Quality = nil
	return record{status, at, s}
}

func (r record) encode() ([]byte, error) {
	b, err := json.Marshal(r)
	if err != nil {
		return nil, fmt.Errorf("write a record: %w", err)
	}
	return b, nil
}

func readRecord(b []byte) (r record, err error) {
	if err := json.Unmarshal(b, &r); err != nil {
		return r, fmt.Errorf("read a record: %w", err)
	}
	return r, nil
}

// accountingRequest is the Accounting-Request for a record that is sent now.
func (c *Config) accountingRequest(r record, now time.Time, secret Secret) *wire.Packet {
	p := wire.New(wire.CodeAccountingRequest, []byte(secret))
	a, s, x := attributes{p}, r.Session, r.Session.Stay
	a.number(rfc2866.AcctStatusType_Type, uint32(r.Status))
	a.text(rfc2866.AcctSessionID_Type, string(x.ID))
	a.text(rfc2866.AcctMultiSessionID_Type, string(x.CallID))
	a.text(rfc2865.UserName_Type, s.User)
	c.nas(a)
	a.number(rfc2865.ServiceType_Type, uint32(rfc2865.ServiceType_Value_LoginUser))
	a.text(rfc2865.CallingStationID_Type, x.Caller)
	a.text(rfc2865.CalledStationID_Type, x.Called)
	a.number(rfc2869.EventTimestamp_Type, uint32(r.At.Unix()))
	a.number(rfc2866.AcctDelayTime_Type, uint32(max(now.Sub(r.At), 0)/time.Second))
	for _, class := range s.Class {
		a.Add(rfc2865.Class_Type, class)
	}
	c.leg(a, x.CallID, x.ID, s.Outgoing)
	setup := s.SetupAt
	if setup.IsZero() {
		setup = x.StartedAt
	}
	a.vendor(setupTime, clock(setup))
	a.vendor(connectTime, clock(x.StartedAt))
	a.pair("conference-id", string(x.ConferenceID))
	a.pair("room-id", string(x.RoomID))
	a.pair("room-name", x.RoomName)
	a.pair("account-id", string(x.AccountID))
	a.pair("carrier", x.Carrier)
	a.service(x.Service)
	if r.Status != rfc2866.AcctStatusType_Value_Start {
		a.number(rfc2866.AcctSessionTime_Type, uint32(x.Duration/time.Second))
		a.quality(x)
	}
	if r.Status == rfc2866.AcctStatusType_Value_Stop {
		why := causeOf(x.Cause)
		a.number(rfc2866.AcctTerminateCause_Type, uint32(why.terminate))
		a.vendor(disconnectTime, clock(x.EndedAt))
		a.vendor(disconnectCause, strconv.FormatUint(uint64(why.q850), 16))
		a.pair("release-cause", string(x.Cause))
	}
	return p
}

// service marks the session of an extra service.
func (a attributes) service(s store.Service) {
	if s.Extra() {
		a.pair("service", string(s))
	}
}

// quality adds the media quality of the worse direction.
func (a attributes) quality(x store.XDR) {
	worst := x.Inbound.MOS
	if worst == 0 || x.Outbound.MOS != 0 && x.Outbound.MOS < worst {
		worst = x.Outbound.MOS
	}
	if worst == 0 {
		return // not known
	}
	a.vendor(voiceQuality, strconv.Itoa(impairment(worst)))
	a.pair("mos", fmt.Sprintf("%d.%02d", worst/100, worst%100))
}
