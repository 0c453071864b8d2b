package store

import (
	"encoding/json"
	"time"

	"github.com/conclave-voice/conclave/store/money"

	"github.com/conclave-voice/conclave/internal/fault"
)

// Place is where something runs.
type Place struct {
	Site string `json:"Site"`
	Node string `json:"Node"`
}

// MaxHeartbeat is the longest time between two heartbeats of a run. Limits and the audit rely on it.
const MaxHeartbeat = 5 * time.Second

// NodeRun is one life of a node's process. A stay whose node died is closed at
// the last heartbeat of the run that hosted it.
type NodeRun struct {
	Place
	Incarnation int64 // start time in µs since 1970; higher than that of any earlier run of the node
	StartedAt   time.Time
	HeartbeatAt time.Time
	Steady      time.Duration `json:",omitzero"` // of the heartbeat, by this run; 0: unknown
	StoppedAt   time.Time     // zero: running, or died
	Level       uint64        `json:",omitzero"` // gossip.Level of its release; 0: 0.2.0 or earlier
}

// ConferenceKind distinguishes a room's one main conference from local ones.
type ConferenceKind string

const (
	KindMain  ConferenceKind = "main"  // at most one open per room
	KindLocal ConferenceKind = "local" // run by a site that cannot reach the home site
)

// Conference is one use of a room, from its first participant to its last.
type Conference struct {
	ID          ConferenceID   `json:"ID"`
	RoomID      RoomID         `json:"RoomID"`
	CustomerID  CustomerID     `json:"CustomerID"`
	AccountID   AccountID      `json:"AccountID"`
	RoomName    string         `json:"RoomName"` // as it was when the conference began
	Kind        ConferenceKind `json:"Kind"`
	Focus       Place          `json:"Focus"`
	Incarnation int64          `json:"Incarnation"` // of the focus node's run
	Epoch       uint64         `json:"Epoch"`
	StartedAt   time.Time      `json:"StartedAt"`
	EndedAt     time.Time      `json:"EndedAt,omitzero"`
	EndReason   string         `json:"EndReason,omitempty"`
	TwoParty    bool           `json:"TwoParty,omitzero"` // it is a phone call; 0.2.0 and earlier do not set it
}

// Participant is one stay of one caller in one conference. While LeftAt is zero
// the stay is open and charged.
type Participant struct {
	ID           ParticipantID `json:"ID"`
	ConferenceID ConferenceID  `json:"ConferenceID"`
	RoomID       RoomID        `json:"RoomID"`
	CustomerID   CustomerID    `json:"CustomerID"`
	AccountID    AccountID     `json:"AccountID"` // the payer
	CallID       CallID        `json:"CallID"`
	Role         Role          `json:"Role"`
	Owner        bool          `json:"Owner"`
	Caller       string        `json:"Caller"` // the number or user that called
	Called       string        `json:"Called"` // the access number
	User         RecordUser    `json:"User,omitzero"`
	// Concealed is set if only operators may read Caller, because it is withheld.
	Concealed   bool          `json:"Concealed,omitzero"`
	Ingress     Place         `json:"Ingress"`     // where the caller's SIP dialog lives
	IngressTerm uint64        `json:"IngressTerm"` // number of failovers of the call
	Focus       Place         `json:"Focus"`       // where the stay is mixed
	Incarnation int64         `json:"Incarnation"` // of the ingress node's run
	Epoch       uint64        `json:"Epoch"`
	JoinedAt    time.Time     `json:"JoinedAt"`
	Steady      time.Duration `json:"Steady,omitzero"` // of JoinedAt, by the ingress's run; 0: unknown
	LeftAt      time.Time     `json:"LeftAt,omitzero"`
	Cause       ReleaseCause  `json:"Cause"`
	Rate        Rate          `json:"Rate"` // as it was when the stay was authorized; later changes do not touch it
	Currency    string        `json:"Currency"`
	Leg         Leg           `json:"Leg,omitzero"`
	Gaps        Gaps          `json:"Gaps,omitempty"` // of the stay and its Leg, by the clock of JoinedAt
	FreeTime
	DialOut
	// Opened is the conference as its focus opened it, in case the store lacks it: it may still be in the focus's journal, or lost with
	// its disk. It is nil if unknown, or when read from the store.
	Opened *Conference `json:"Opened,omitempty"`
	// Places is the account's participant limit when the stay begins; 0: no limit. It is not stored.
	Places int `json:"-"`
}

const (
	// BrowserMark ends the Caller of a meeting page, which so cannot impersonate a phone number.
	BrowserMark = " (browser)"
	// MediaPathTimeout is how long after the answer a browser's call may lack a media path. The pages give up earlier.
	MediaPathTimeout = 30 * time.Second
)

// FreeTime has the fields of a Participant who may not have to pay from the start.
type FreeTime struct {
	// Waited is how long the participant has waited for the moderator from JoinedAt on, at no cost, in whole
	// seconds. It pays Rate from then on.
	Waited time.Duration `json:"Waited,omitzero"`
	// AwaitsMedia is set until a browser's call has had a media path. A stay that ends before that is free.
	AwaitsMedia bool `json:"AwaitsMedia,omitzero"`
}

// DialOut has the fields of a Participant who was called.
type DialOut struct {
	// CalledOut: this system has called the participant. Until it is in a conference, Rate is that of the
	// call, and there is no conference. It is false for a SIP user whom a running call has dialled: that counts toward no limit.
	CalledOut bool      `json:"CalledOut,omitzero"`
	Carriage  *Carriage `json:"Carriage,omitzero"` // of that call; nil if it is unknown
	// ReservedConferencing is the part of a called participant's reservation that pays for conferencing. The daily limit
	// of calls counts the rest.
	ReservedConferencing money.Amount `json:"ReservedConferencing,omitzero"`
}

// StillWaits is the Participant.Waited of a participant who does not pay Rate yet.
const StillWaits = -time.Second

// Seat assigns a stay to the conference, which must not be modified afterwards. Older nodes send only its ID.
func (c *Conference) Seat(p *Participant) {
	p.ConferenceID, p.Opened = c.ID, nil
	if !c.StartedAt.IsZero() {
		p.Opened = c
	}
}

// Leg is a participant's voice call, if it is charged separately. It ends with the stay. The zero value means no charge.
type Leg struct {
	ID    ParticipantID `json:"ID"`    // of its xDR
	Since time.Time     `json:"Since"` // when it was answered
	Rate  *Rate         `json:"Rate"`  // immutable, and set if ID is. Rate.Service gives the direction
}

// ByCarrier reports whether a carrier has delivered the call to the participant.
func (d DialOut) ByCarrier() bool { return d.Carriage != nil && d.Carriage.Carrier != "" }

// Carriage is a carrier's price for a call. It is immutable.
type Carriage struct {
	Carrier  string `json:"Carrier"` // its name
	Rate     Rate   `json:"Rate"`
	Currency string `json:"Currency"`
}

// IsZero reports whether there is nothing to pay.
func (l Leg) IsZero() bool { return l.ID == "" }

// ReleaseCause is why a call or stay ended.
type ReleaseCause string

const (
	CauseHangup        ReleaseCause = "hangup"        // the caller hung up
	CauseLeft          ReleaseCause = "left"          // the caller left by DTMF
	CauseEjected       ReleaseCause = "ejected"       // by a moderator or the API
	CauseEnded         ReleaseCause = "ended"         // the conference was ended, or its last moderator left
	CauseFunds         ReleaseCause = "no-funds"      // the money was used up
	CauseBlocked       ReleaseCause = "blocked"       // the account was blocked
	CauseTimeLimit     ReleaseCause = "time-limit"    // the account's maximum call time was reached
	CauseAlone         ReleaseCause = "alone"         // the last participant did not answer whether to stay
	CauseOutage        ReleaseCause = "outage"        // the funds could not be confirmed
	CauseLost          ReleaseCause = "lost"          // the caller could no longer be reached
	CausePeerLost      ReleaseCause = "peer-lost"     // the other party of a two-party call was lost
	CauseNodeFailure   ReleaseCause = "node-failure"  // the call has not survived the failure of its node
	CauseShutdown      ReleaseCause = "shutdown"      // the node was stopped
	CauseMoved         ReleaseCause = "moved"         // the conference continues at another node
	CauseRefused       ReleaseCause = "refused"       // not admitted
	CauseCancelled     ReleaseCause = "cancelled"     // the caller gave up before the answer
	CauseBadCode       ReleaseCause = "bad-code"      // three wrong access codes
	CauseNoInput       ReleaseCause = "no-input"      // no access code in time
	CauseLimit         ReleaseCause = "limit"         // room, account or node full, or the room locked
	CauseMediaTimeout  ReleaseCause = "media-timeout" // no RTP for too long
	CauseNoMediaPath   ReleaseCause = "no-media-path" // the media of a browser never got through
	CauseError         ReleaseCause = "error"
	CauseClosed        ReleaseCause = "closed"         // the room has a schedule, and no conference now
	CauseBusy          ReleaseCause = "busy"           // the callee is busy
	CauseNoAnswer      ReleaseCause = "no-answer"      // or cannot be reached now
	CauseDeclined      ReleaseCause = "declined"       // the called person does not want to talk
	CauseNoNumber      ReleaseCause = "no-such-number" // the number is unassigned
	CauseProgram       ReleaseCause = "program"        // an application ended the call
	CauseProgramFailed ReleaseCause = "program-failed" // its application timed out or failed
	CauseReferred      ReleaseCause = "referred"       // a peer has made the call in our place, after a REFER
	CauseCallerBlocked ReleaseCause = "caller-blocked" // the called customer has blocked the caller
)

// ConferenceEvent is one entry of a conference's history. Replayed in order (conference/roster), the events yield the participants, roles
// and modes at any instant.
type ConferenceEvent struct {
	ConferenceID  ConferenceID    `json:"ConferenceID"`
	Seq           int64           `json:"Seq"` // 1, 2, 3 … without gaps within the conference
	At            time.Time       `json:"At"`
	Kind          string          `json:"Kind"`
	ParticipantID ParticipantID   `json:"ParticipantID"` // empty where the event is about the conference
	By            string          `json:"By"`            // who caused it: a participant id, "api:TOKEN-NAME", or empty
	Detail        json.RawMessage `json:"Detail"`        // an object; nil for none
}

// Call is one call leg that reached this system, whatever became of it.
type Call struct {
	ID         CallID     `json:"ID"`
	SIPCallID  string     `json:"SIPCallID"`
	CustomerID CustomerID `json:"CustomerID"` // of the room joined; empty until known
	Direction  string     `json:"Direction"`  // "in" or "out"
	// From and To are numbers or user names.
	From       string       `json:"From"`
	To         string       `json:"To"`
	Withheld   bool         `json:"Withheld,omitzero"` // hides From, or To of an outgoing call, from other callers; not stored
	Source     string       `json:"Source"`            // address and port
	Transport  string       `json:"Transport"`
	Node       Place        `json:"Node"`
	StartedAt  time.Time    `json:"StartedAt"`
	AnsweredAt time.Time    `json:"AnsweredAt"`
	EndedAt    time.Time    `json:"EndedAt,omitzero"`
	SIPStatus  int          `json:"SIPStatus"` // of the final response to the INVITE; 0 until there is one
	Cause      ReleaseCause `json:"Cause"`
	Q850       Q850         `json:"Q850,omitzero"` // received with the end of the call, or passed on from its other leg
	// Concealed is set if only operators may read the remote party's number, and where it has called from.
	Concealed bool `json:"Concealed,omitzero"`
	// Guest is set if a phone of another customer calls. From is then its caller ID, and only operators may read its login and address.
	Guest bool `json:"Guest,omitzero"`
	// User is the SIPUser.Key of the phone that calls or is called, or NoUser. Records of earlier releases have neither.
	User string `json:"User,omitempty"`
	// Root is zero for an inbound leg that begins a call, and in records of 0.2.0 and earlier.
	Root Root `json:"Root,omitzero"`
	// FromCarrier is set if a trusted network has delivered the call. Only operators may read its address.
	FromCarrier bool `json:"FromCarrier,omitzero"`
	// Handler has taken an inbound leg, or is HandlerMobile. Records of 0.2.0 and earlier lack it.
	Handler Application `json:"Handler,omitempty"`
}

// NoUser is the Call.User of a call without a SIP user's phone. No user has that name.
const NoUser = "@"

// Anonymous stands for a withheld number (RFC 3323 section 4.1.1.3).
const Anonymous = "anonymous"

// ShownNumber returns a number of a record as a reader may see it. It is the only place that decides on withheld numbers in records.
func (s Scope) ShownNumber(number string, concealed bool) string {
	if concealed && s.CustomerID != "" && !fault.Planted(fault.WithheldShown) {
		return Anonymous
	}
	return number
}

// CallStep is one step of a call's trace: what was done, when, and its outcome.
// Secrets and access codes are never in Detail.
type CallStep struct {
	CallID  CallID
	Seq     int64 // 1, 2, 3 … within the call; a step outside that order has its time in µs
	At      time.Time
	Step    string // "invite", "rule", "digest", "number", "answer", "code", "authorize", "join", …
	Outcome string // "ok", "refused", "wrong", …
	Detail  string
}

// XDR is one rated usage record: one participant's stay, or the voice call that it came by.
// The id of a stay's is the participant's, so that a stay has at most one.
type XDR struct {
	ID           ParticipantID
	ConferenceID ConferenceID
	RoomID       RoomID
	RoomName     string
	CustomerID   CustomerID
	AccountID    AccountID
	CallID       CallID
	Service      Service
	Caller       string
	Called       string
	User         RecordUser `json:",omitzero"`
	Concealed    bool       `json:",omitzero"` // as in Participant: Called of an outgoing call, and otherwise Caller
	Ingress      Place
	IngressTerm  uint64 // identifies the last node that had the call; not stored
	Focus        Place
	Epoch        uint64
	StartedAt    time.Time
	EndedAt      time.Time
	Duration     time.Duration // whole seconds, without Participant.Gaps
	Waited       time.Duration `json:",omitzero"` // of Duration, at its beginning: whole seconds that cost nothing (Participant.Waited)
	Billed       time.Duration // the rest of Duration, rounded up to started intervals
	Rate         Rate
	Amount       money.Amount
	Currency     string
	Cause        ReleaseCause
	Inbound      Score           // of the audio from the caller
	Outbound     Score           // of the audio to the caller
	Quality      json.RawMessage `json:",omitempty"` // media statistics as an object, or nil
	RecordedAt   time.Time
	CarrierCost
	// Provisional is set if another node made the record from partial data, because the call's node was dead or unreachable. If that node
	// delivers its own record later, it becomes the Correction.
	Provisional bool
	// Continued is set if the node has served the stay after a failover, and if the previous node may have ended the stay without ending
	// its call. The record then corrects a shorter one of that node, even a final one. It is not stored.
	Continued  bool `json:",omitempty"`
	Correction Correction
	// Leg is the voice call's record, settled together with the stay's. Reads return it as a separate record, and leave Leg nil.
	Leg *XDR `json:",omitempty"`
}

// CarrierCost has the fields of an XDR that only operators may read.
type CarrierCost struct {
	// Carrier names the carrier of an outbound call, and Cost is its charge to us.
	Carrier      string       `json:",omitempty"`
	Cost         money.Amount `json:",omitempty"`
	CostCurrency string       `json:",omitempty"` // empty: the cost is not known
}

// ShownRecord returns a record with the numbers that a reader may see.
func (s Scope) ShownRecord(x XDR) XDR {
	remote := &x.Caller
	if x.Service == ServiceOutgoing {
		remote = &x.Called
	}
	*remote = s.ShownNumber(*remote, x.Concealed)
	return x
}

// RecordsOf returns a stay's record, and that of its voice call if there is one.
func RecordsOf(x XDR) []XDR {
	if x.Leg == nil {
		return []XDR{x}
	}
	leg := *x.Leg
	leg.RecordedAt, leg.Provisional = x.RecordedAt, x.Provisional
	x.Leg = nil
	return []XDR{x, leg}
}

// TotalOf returns the charge for a stay and its voice call.
func TotalOf(x XDR) (sum money.Amount) {
	for _, r := range RecordsOf(x) {
		sum += r.Amount
	}
	return sum
}

// Correction holds the true values of a stay with a provisional record. The difference is a separate ledger entry. The zero value means
// none.
type Correction struct {
	At       time.Time
	EndedAt  time.Time
	Duration time.Duration
	Billed   time.Duration
	Amount   money.Amount
	Cause    ReleaseCause
}

// Score is the media quality of one direction of a stay. The zero value means unknown.
type Score struct {
	MOS      int // mean opinion score by the E-model (ITU-T G.107), the mean of the stay, in hundredths: 100 to 450
	WorstMOS int // of its worst interval of some 5 s
	Loss     int // share of the packets that were not heard, in ten-thousandths
}

// EntryKind is why a ledger entry was made.
type EntryKind string

const (
	EntryUsage      EntryKind = "usage"      // an xDR's amount
	EntryTopUp      EntryKind = "top-up"     // money paid in
	EntryRefund     EntryKind = "refund"     // money paid back
	EntryAdjustment EntryKind = "adjustment" // by an operator, with a reason
	EntryCorrection EntryKind = "correction" // of an xDR's amount
)

// Book is the carrier's side of a ledger entry in double-entry bookkeeping. All accounts and books sum to zero.
type Book string

const (
	BookRevenue     Book = "revenue"     // against usage and corrections
	BookPayments    Book = "payments"    // against top-ups and refunds
	BookAdjustments Book = "adjustments" // against adjustments
)

// Book returns the contra account for entries of this kind.
func (k EntryKind) Book() Book {
	switch k {
	case EntryUsage, EntryCorrection:
		return BookRevenue
	case EntryTopUp, EntryRefund:
		return BookPayments
	}
	return BookAdjustments
}

// LedgerEntry is one change of an account's balance. Entries are never changed
// or removed.
type LedgerEntry struct {
	ID        EntryID
	AccountID AccountID
	At        time.Time
	Kind      EntryKind
	Amount    money.Amount // negative: a debit
	Balance   money.Amount // after this entry
	XDR       ParticipantID
	Reason    string
	Author    string
	// Parties is PartiesOf the charged xDR. It is not stored: only ListEntries sets it.
	Parties string `json:"-"`
}

// XDRFilter selects usage records; zero fields select all.
type XDRFilter struct {
	AccountID AccountID
	RoomID    RoomID
	From, To  time.Time // EndedAt in [From, To)
	// ConferenceID and Calls have no index: narrow the search by the other fields too. Only ListXDRs reads Calls.
	ConferenceID ConferenceID
	Calls        []CallID
}

// UsageSum is the total of several stays.
type UsageSum struct {
	At       time.Time // start of the quarter hour; zero: any time
	RoomID   RoomID    // empty: any room, or none
	RoomName string    // the room's name at the time
	Currency string
	Stays    int64         // without those of extra services
	Duration time.Duration // of these stays
	Video    time.Duration
	Amount   money.Amount
}
