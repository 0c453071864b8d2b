package store

import (
	"errors"
	"fmt"
	"time"

	"github.com/conclave-voice/conclave/store/money"
)

// Batch holds many journal records. Each field's comment names the equivalent method.
type Batch struct {
	// Opened are as for OpenConference, but one that has lost to another is recorded as superseded, and not refused.
	Opened  []Conference
	Calls   []Call         // PutCall
	Steps   []CallStep     // AppendCallSteps
	Stays   []PromisedStay // RecordStay, TakeStay
	Raised  []RaisedReservation
	Refused []Participant     // RefuseStay
	Moves   []Move            // MoveStay
	Roles   []RoleChange      // SetParticipantRole
	Events  []ConferenceEvent // AppendConferenceEvents
	Ends    []XDR             // SettleStay
	Closed  []ConferenceEnd   // CloseConference
	Beats   []NodeRun         // Heartbeat: the run, and HeartbeatAt
	Trail   []TrailEntry      // PutTrailEntry
	// Spoken adds lines to transcripts, and creates these. The lines of a removed transcript are dropped.
	Spoken []SpokenLine

	// CreateStays is for ends from a copy. One whose stay is missing creates it; otherwise that is ErrNotFound. A provisional one
	// corrects a provisional record that knows less of the stay.
	CreateStays bool

	// Receipt, if it is not nil, is filled in when the batch has been delivered.
	Receipt *Receipt
}

// Receipt has the outcomes of a batch that its sender may have to act on.
type Receipt struct {
	Superseded []ConferenceID  // of Opened: they have lost to another conference of their room
	Settled    []ParticipantID // of Ends: these records were the first, or the correction
	Unmoved    []ParticipantID // of Moves: the stays are not known, or have ended
	Unknown    []ParticipantID // of Roles: the stays are not known yet
}

// LockedAccounts is the error of a batch that would have to wait for these accounts. It has had no effect.
type LockedAccounts []AccountID

func (l LockedAccounts) Error() string {
	return fmt.Sprint("another transaction keeps accounts locked: ", []AccountID(l))
}

// Unwrap returns ErrUnreached, because the records are not at fault.
func (LockedAccounts) Unwrap() error { return ErrUnreached }

// PromisedStay is a stay that a node began or extended without querying the store.
type PromisedStay struct {
	Participant Participant
	Total       money.Amount // its whole reservation
	Taken       bool         // as for TakeStay
}

// RaisedReservation is a reservation that the store has granted once. It is made again whatever the funds are.
type RaisedReservation struct {
	ID           ParticipantID
	Total        money.Amount
	Conferencing *money.Amount `json:",omitempty"` // as Participant.ReservedConferencing; nil: unchanged
}

// Move records that a stay continues in another conference.
type Move struct {
	ID     ParticipantID
	To     ConferenceID
	Focus  Place
	Epoch  uint64
	Opened *Conference `json:",omitempty"` // as Participant.Opened
}

// RoleChange is a role or ownership that has changed in a conference.
type RoleChange struct {
	ID    ParticipantID
	Role  Role
	Owner bool
}

// ConferenceEnd is when and why a conference has ended.
type ConferenceEnd struct {
	ID     ConferenceID
	At     time.Time
	Reason string
}

// Empty reports whether the batch has no records.
func (b Batch) Empty() bool {
	return len(b.Opened)+len(b.Calls)+len(b.Steps)+len(b.Stays)+len(b.Raised)+len(b.Refused)+len(b.Moves)+len(b.Roles)+
		len(b.Events)+len(b.Ends)+len(b.Closed)+len(b.Beats)+len(b.Trail)+len(b.Spoken) == 0
}

// Validate checks the records as their own methods would.
func (b Batch) Validate() error {
	var errs []error
	for _, c := range b.Opened {
		errs = append(errs, about("conference", c.ID, c.Validate()))
	}
	for _, p := range b.Refused {
		errs = append(errs, about("stay", p.ID, ValidateStay(p)))
	}
	for _, c := range b.Calls {
		errs = append(errs, about("call", c.ID, c.Validate()))
	}
	for _, s := range b.Steps {
		errs = append(errs, about("step of call", s.CallID, s.Validate()))
	}
	for _, s := range b.Stays {
		errs = append(errs, about("stay", s.Participant.ID, errors.Join(ValidateStay(s.Participant), ValidateReservation(s.Total))))
	}
	for _, e := range b.Events {
		errs = append(errs, about("event of conference", e.ConferenceID, e.Validate()))
	}
	for _, x := range b.Ends {
		errs = append(errs, about("xDR", x.ID, ValidateXDR(x)))
	}
	for _, e := range b.Trail {
		errs = append(errs, about("entry of the audit trail", e.ID, e.Validate()))
	}
	for _, l := range b.Spoken {
		errs = append(errs, about("line of transcript", l.Transcript.ID, l.Validate()))
	}
	return errors.Join(errs...)
}

// about adds the record's identity to an error.
func about[ID ~string](what string, id ID, err error) error {
	if err == nil {
		return nil
	}
	return fmt.Errorf("%s %s: %w", what, id, err)
}
