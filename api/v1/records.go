package v1

import (
	"encoding/json"
	"time"

	"github.com/conclave-voice/conclave/store/money"
)

// Call is one call leg, whatever became of it.
type Call struct {
	ID         string    `json:"id"`
	SIPCallID  string    `json:"sipCallId"`
	CustomerID string    `json:"customerId,omitempty" doc:"Customer of the joined room. Absent until it is known"`
	Direction  string    `json:"direction" enum:"in,out"`
	From       string    `json:"from"`
	To         string    `json:"to"`
	Source     string    `json:"source" doc:"Address and port"`
	Transport  string    `json:"transport"`
	Node       Place     `json:"node"`
	StartedAt  time.Time `json:"startedAt"`
	AnsweredAt time.Time `json:"answeredAt,omitzero"`
	EndedAt    time.Time `json:"endedAt,omitzero"`
	SIPStatus  int       `json:"sipStatus,omitempty" doc:"Status of the final response to the INVITE"`
	Cause      string    `json:"cause,omitempty"`
	Q850       int       `json:"q850,omitempty" doc:"Q.850 cause in the Reason header that ended the call or its other leg" example:"17"`
	RootID     string    `json:"rootId,omitempty" doc:"The id that all legs of a call share; usually that of the first"`
}

// CallTrace is a call with each of its steps.
type CallTrace struct {
	Call
	Steps []CallStep `json:"steps" nullable:"false"`
	Ladder
	Story *CallStory `json:"story,omitempty" doc:"The whole call that this leg belongs to. Absent until the leg is recorded"`
}

// Ladder has the SIP messages of a call, of which a diagram is drawn: a column for each party, from left to right,
// and an arrow for each message.
type Ladder struct {
	Parties  []SIPParty   `json:"parties,omitempty" doc:"Senders and receivers of SIP messages, from left to right in a ladder diagram"`
	Messages []SIPMessage `json:"messages,omitempty" doc:"In order. Only these fields are stored"`
	Omitted  int          `json:"omittedMessages,omitempty" doc:"Number of messages dropped before the last ones, in a call with very many"`
}

// SIPParty is a sender or receiver of a call's SIP messages.
type SIPParty struct {
	Name    string `json:"name" example:"caller"`
	Kind    string `json:"kind" enum:"caller,node,carrier,telephone"`
	Address string `json:"address,omitempty" doc:"A customer sees only the addresses of its own phones and callers"`
}

// SIPMessage is one message of a Ladder.
type SIPMessage struct {
	At     time.Time `json:"at"`
	From   int       `json:"from" doc:"Index into parties"`
	To     int       `json:"to"`
	Method string    `json:"method" doc:"For a response, the method of its request" example:"INVITE"`
	Status int       `json:"status,omitempty" doc:"Status code of a response"`
	Reason string    `json:"reason,omitempty" example:"Busy Here"`
	CSeq   uint32    `json:"cseq"`
	Media  string    `json:"media,omitempty" doc:"Short summary of its SDP" example:"PCMA PCMU"`
	Copies int       `json:"copies,omitempty" doc:"Number of retransmissions"`
}

// CallStep is one step of a call.
type CallStep struct {
	Seq     int64     `json:"seq"`
	At      time.Time `json:"at"`
	Step    string    `json:"step" example:"authorize"`
	Outcome string    `json:"outcome" example:"ok"`
	Detail  string    `json:"detail,omitempty"`
}

// XDR is one rated usage record: one participant's stay, whose id it has.
type XDR struct {
	ID              string       `json:"id"`
	ConferenceID    string       `json:"conferenceId"`
	RoomID          string       `json:"roomId"`
	RoomName        string       `json:"roomName"`
	CustomerID      string       `json:"customerId"`
	AccountID       string       `json:"accountId"`
	CallID          string       `json:"callId"`
	Service         string       `json:"service"`
	Caller          string       `json:"caller"`
	Called          string       `json:"called"`
	Ingress         Place        `json:"ingress"`
	Focus           Place        `json:"focus"`
	Epoch           uint64       `json:"epoch"`
	StartedAt       time.Time    `json:"startedAt"`
	EndedAt         time.Time    `json:"endedAt"`
	DurationSeconds int64        `json:"durationSeconds" doc:"From start to end, without long outages that the call has survived"`
	WaitedSeconds   int64        `json:"waitedSeconds,omitempty" doc:"Initial part of the duration spent waiting for the moderator, free of charge"`
	BilledSeconds   int64        `json:"billedSeconds" doc:"The rest of the duration, rounded up to started intervals"`
	Rate            Rate         `json:"rate"`
	Amount          money.Amount `json:"amount" example:"0.90"`
	Currency        string       `json:"currency"`
	Cause           string       `json:"cause"`
	RecordUser
	Carrier      string          `json:"carrier,omitempty" doc:"Carrier of an outbound call. Shown to operators only, as is its cost"`
	Cost         *money.Amount   `json:"cost,omitempty" doc:"The carrier's charge for the call. Absent if unknown"`
	CostCurrency string          `json:"costCurrency,omitempty"`
	Inbound      Score           `json:"inbound,omitzero" doc:"Audio from the caller. Absent if unknown"`
	Outbound     Score           `json:"outbound,omitzero" doc:"Audio to the caller, from the endpoint's RTCP reports. Absent without them"`
	Quality      json.RawMessage `json:"quality,omitempty" doc:"Media quality of the stay"`
	RecordedAt   time.Time       `json:"recordedAt"`
	Provisional  bool            `json:"provisional,omitempty" doc:"The call's node was lost, so the record is based on other nodes' data"`
	Correction   Correction      `json:"correction,omitzero" doc:"The actual stay, as reported by the node after its return. Absent if there is no correction"`
}

// RecordUser is the SIP user of a usage record.
type RecordUser struct {
	User   string `json:"user,omitempty" doc:"The paying customer's SIP user who made or took the call, by its name at the time"`
	UserID string `json:"userId,omitempty" doc:"Identifies that user within its customer, even after a change of name"`
}

// CarrierCost is what the call of a corrected record costs the operator.
type CarrierCost struct {
	Carrier      string        `json:"carrier,omitempty" doc:"Carrier of an outbound call. Shown to operators only, as is its cost"`
	Cost         *money.Amount `json:"cost,omitempty" doc:"The carrier's charge for the call. Absent if unknown"`
	CostCurrency string        `json:"costCurrency,omitempty"`
}

// Correction has the final values of a provisional usage record. The difference of the amounts is a separate ledger entry.
type Correction struct {
	At              time.Time    `json:"at"`
	EndedAt         time.Time    `json:"endedAt"`
	DurationSeconds int64        `json:"durationSeconds"`
	BilledSeconds   int64        `json:"billedSeconds"`
	Amount          money.Amount `json:"amount" example:"0.90"`
	Cause           string       `json:"cause"`
}

// CorrectedXDR is one correction in an export.
type CorrectedXDR struct {
	CorrectedAt time.Time    `json:"correctedAt"`
	ID          string       `json:"id" doc:"Id of the usage record"`
	CustomerID  string       `json:"customerId"`
	AccountID   string       `json:"accountId"`
	Currency    string       `json:"currency"`
	Difference  money.Amount `json:"difference" doc:"New amount minus old amount; negative if the account was refunded" example:"-0.90"`
	Old         Outcome      `json:"old" doc:"Values in the usage record"`
	New         Outcome      `json:"new" doc:"Corrected values"`
	RecordUser
	CarrierCost
}

// Outcome is how a stay ended, and what it cost.
type Outcome struct {
	EndedAt         time.Time    `json:"endedAt"`
	DurationSeconds int64        `json:"durationSeconds"`
	BilledSeconds   int64        `json:"billedSeconds"`
	Amount          money.Amount `json:"amount" example:"0.90"`
	Cause           string       `json:"cause"`
}

// Score is the media quality of one direction of a stay.
type Score struct {
	MOS      float64 `json:"mos" minimum:"1" maximum:"5" example:"4.38" doc:"Mean of the stay, by the E-model (ITU-T G.107, G.107.1)"`
	WorstMOS float64 `json:"worstMos" minimum:"1" maximum:"5" example:"3.94" doc:"MOS of its worst interval of about 5 s"`
	Loss     float64 `json:"loss" minimum:"0" maximum:"1" example:"0.0021" doc:"Fraction of packets that were lost or late"`
}
