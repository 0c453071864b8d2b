package store

import "github.com/google/uuid"

// The typed ids. Each holds a UUIDv7 in its canonical text form, which sorts by
// the time it was made.
type (
	CustomerID     string // a tenant: groups accounts
	AccountID      string // pays for rooms and calls
	TariffID       string
	ProductID      string // services with their tariffs, which accounts have
	AccessNumberID string
	ApplicationID  string // a Program
	RoomID         string // the lasting record of a room
	ConferenceID   string // one use of a room, from first to last participant
	ParticipantID  string // one stay of one caller in one conference; also the id of its xDR and reservation
	CallID         string // one call leg that reached us (not SIP's Call-ID)
	RuleID         string // a call-handling rule
	EntryID        string // a ledger entry
	TokenID        string // an API token
	CallLinkID     string
	RecordingID    string
	SegmentID      string // a recording's segment
	TranscriptID   string
	WebhookID      string
	EventID        string // of a webhook event
	TrailID        string // an entry of the audit trail
	CarrierID      string // takes calls to the outside
	RouteID        string // to a carrier
	PromptID       string // a customer's own recording
	PersonID       string // who signs in to the portal
	UserID         string // a SIP user
	GroupID        string // a ring group or a queue
)

// newID returns a fresh UUIDv7. It panics only if the system has no randomness.
func newID() string { return uuid.Must(uuid.NewV7()).String() }

func NewCustomerID() CustomerID         { return CustomerID(newID()) }
func NewAccountID() AccountID           { return AccountID(newID()) }
func NewTariffID() TariffID             { return TariffID(newID()) }
func NewProductID() ProductID           { return ProductID(newID()) }
func NewAccessNumberID() AccessNumberID { return AccessNumberID(newID()) }
func NewApplicationID() ApplicationID   { return ApplicationID(newID()) }
func NewRoomID() RoomID                 { return RoomID(newID()) }
func NewConferenceID() ConferenceID     { return ConferenceID(newID()) }
func NewParticipantID() ParticipantID   { return ParticipantID(newID()) }
func NewCallID() CallID                 { return CallID(newID()) }
func NewRuleID() RuleID                 { return RuleID(newID()) }
func NewEntryID() EntryID               { return EntryID(newID()) }
func NewTokenID() TokenID               { return TokenID(newID()) }
func NewRecordingID() RecordingID       { return RecordingID(newID()) }
func NewTranscriptID() TranscriptID     { return TranscriptID(newID()) }
func NewSegmentID() SegmentID           { return SegmentID(newID()) }
func NewWebhookID() WebhookID           { return WebhookID(newID()) }
func NewEventID() EventID               { return EventID(newID()) }
func NewTrailID() TrailID               { return TrailID(newID()) }
func NewCarrierID() CarrierID           { return CarrierID(newID()) }
func NewRouteID() RouteID               { return RouteID(newID()) }
func NewPromptID() PromptID             { return PromptID(newID()) }
func NewUserID() UserID                 { return UserID(newID()) }
func NewCallLinkID() CallLinkID         { return CallLinkID(newID()) }
func NewGroupID() GroupID               { return GroupID(newID()) }
func NewPersonID() PersonID             { return PersonID(newID()) }

// SupplementID is the id of the usage record that supplements a corrected one. It is derived, so that a replay gives the same.
func SupplementID(record ParticipantID) ParticipantID {
	return ParticipantID(uuid.NewSHA1(uuid.NameSpaceOID, []byte("supplement "+record)).String())
}
