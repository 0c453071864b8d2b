package fault

// Fault is an injected bug, by its name in the environment.
type Fault string

// The bugs that can be injected, and their effects.
const (
	// EpochUnchecked: the last writer gets a room's main conference in the store, even with an older epoch.
	EpochUnchecked Fault = "epoch-unchecked"
	// EpochReopened: a conference whose epoch has ended is reopened for a late caller.
	EpochReopened Fault = "epoch-reopened"
	// StaleOwner: a focus lookup is answered from this node's replica of the site's log, without the leader.
	StaleOwner Fault = "stale-owner"
	// TrustedAtOnce: a partitioned site is used again after its first response.
	TrustedAtOnce Fault = "trusted-at-once"
	// NeverTrusted: a partitioned site is never used again.
	NeverTrusted Fault = "never-trusted"
	// FocusUnwatched: callers stay with a node that is lost.
	FocusUnwatched Fault = "focus-unwatched"
	// AddressTakenEarly: a node serves a service address without waiting for its lease to expire.
	AddressTakenEarly Fault = "address-taken-early"
	// JournalUnsynced: the journal says that a record is on the disk before it is.
	JournalUnsynced Fault = "journal-unsynced"
	// ChargedTwice: a charge is deducted from the balance twice.
	ChargedTwice Fault = "charged-twice"
	// OutageBilled: a call that has not survived its node's failure is charged until another node gives it up.
	OutageBilled Fault = "outage-billed"
	// ReservationKept: a stay's reservation is not released at its end.
	ReservationKept Fault = "reservation-kept"
	// BlockIgnored: a blocked prefix is called at the rate of a shorter one.
	BlockIgnored Fault = "block-ignored"
	// LeaseUncounted: the store gives to others what a node has leased.
	LeaseUncounted Fault = "lease-uncounted"
	// LeaseUnfenced: a request for a lease that arrives late replaces a newer one.
	LeaseUnfenced Fault = "lease-unfenced"
	// LeaseForgetful: a node gives up the part of a lease that it has promised before the store knows of the promise.
	LeaseForgetful Fault = "lease-forgetful"
	// LeaseKept: a node keeps reserving from a lease that it has returned.
	LeaseKept Fault = "lease-kept"
	// ReplaySkipped: a database that has gone back in time does not get the lost records again.
	ReplaySkipped Fault = "replay-skipped"
	// PrimaryUnfenced: a node writes to a former primary that has come back.
	PrimaryUnfenced Fault = "primary-unfenced"
	// DailyLimitUnchecked: a running call is extended beyond its account's daily limit.
	DailyLimitUnchecked Fault = "daily-limit-unchecked"
	// VideoUnbilled: video flows without a stay, so it is neither counted nor charged.
	VideoUnbilled Fault = "video-unbilled"
	// TranscriptionUnbilled: speech is recognized without a stay, so it is not charged.
	TranscriptionUnbilled Fault = "transcription-unbilled"
	// ReferUnchecked: sip:refer calls numbers regardless of the operator's restrictions and the account's funds.
	ReferUnchecked Fault = "refer-unchecked"
	// ClaimBelieved: a number that a caller only claims is called back.
	ClaimBelieved Fault = "claim-believed"
	// TLSUnpinned: calls to a node fall back to plain SIP although TLS to it has worked.
	TLSUnpinned Fault = "tls-unpinned"
	// StateUnsealed: the state of calls goes into the Raft log unencrypted.
	StateUnsealed Fault = "state-unsealed"
	// CallbackTaken: a callback number serves the phones of any customer.
	CallbackTaken Fault = "callback-taken"
	// ForeignNumberShown: a call shows a number of another customer.
	ForeignNumberShown Fault = "foreign-number-shown"
	// EarlyMediaFree: an application gets the caller's audio and DTMF without answering the call.
	EarlyMediaFree Fault = "early-media-free"
	// SIPCallsUnchecked: calls to SIP users are made for any account, and have no record.
	SIPCallsUnchecked Fault = "sip-calls-unchecked"
	// ReferralDialled: an application's referral makes one of our own phones dial a name, at the phone's cost.
	ReferralDialled Fault = "referral-dialled"
	// BlockRenewed: the calls of a blocked account get further reservations.
	BlockRenewed Fault = "block-renewed"
	// BlockKeepsCalls: a block that is to end an account's calls leaves them running.
	BlockKeepsCalls Fault = "block-keeps-calls"
	// BlockedUsesServices: a phone of a blocked account reaches mailboxes and rooms.
	BlockedUsesServices Fault = "blocked-uses-services"
	// BlockLifted: a reseller lifts the operator's block.
	BlockLifted Fault = "block-lifted"
	// CeilingIgnored: a reseller raises limits above its ceiling.
	CeilingIgnored Fault = "ceiling-ignored"
	// CallTimeUnlimited: a call outlasts its account's longest call.
	CallTimeUnlimited Fault = "call-time-unlimited"
	// InboundUnlimited: the limits of inbound calls and of call links are not applied.
	InboundUnlimited Fault = "inbound-unlimited"
	// OneLeg: a phone's call to another customer is only that customer's inbound call.
	OneLeg Fault = "one-leg"
	// GuestNamed: a room of another customer learns a phone's user name and address.
	GuestNamed Fault = "guest-named"
	// WithheldShown: customers read withheld numbers in the records.
	WithheldShown Fault = "withheld-shown"
	// CarrierTraced: customers read the operator's carriers in call traces.
	CarrierTraced Fault = "carrier-traced"
	// HeldRecorded: a recording has a caller whom nobody hears.
	HeldRecorded Fault = "held-recorded"
	// MailboxOverheard: streams and recordings get a mailbox's PIN and messages.
	MailboxOverheard Fault = "mailbox-overheard"
	// OldPasswordTransfers: a call transfers although its user's password has been changed.
	OldPasswordTransfers Fault = "old-password-transfers"
	// StreamOutlives: an audio stream continues after its token is removed.
	StreamOutlives Fault = "stream-outlives"
	// PayerNotOwner: a forwarded call belongs to the account of the first call, and not to its payer.
	PayerNotOwner Fault = "payer-not-owner"
	// ForwardingMischarged: the account that has placed a call by the API pays for its callee's forwarding.
	ForwardingMischarged Fault = "forwarding-mischarged"
	// RoomIDAdmits: any phone of the account joins a person's room by its id.
	RoomIDAdmits Fault = "room-id-admits"
	// ReceptionistUnchecked: a receptionist answers colleagues' phones, and takes over their calls into meetings.
	ReceptionistUnchecked Fault = "receptionist-unchecked"
	// ActorDropped: a receptionist's dial has the rights and the account of the call that it directs.
	ActorDropped Fault = "actor-dropped"
	// NameInherited: a user who gets another's name gets its numbers and groups.
	NameInherited Fault = "name-inherited"
	// UserChangesHidden: a customer's audit trail lacks the changes to its SIP users.
	UserChangesHidden Fault = "user-changes-hidden"
	// RemovedNumberShown: a removed number stays an account's caller ID.
	RemovedNumberShown Fault = "removed-number-shown"
	// LegUnrecorded: a call continues without a usage record after the one that covered it has ended.
	LegUnrecorded Fault = "leg-unrecorded"
	// CallingCodeDomestic: every number with the country's calling code counts as domestic.
	CallingCodeDomestic Fault = "calling-code-domestic"
	// TURNCallUncounted: with fresh credentials, one call can have any number of TURN connections.
	TURNCallUncounted Fault = "turn-call-uncounted"
	// GuestAddressShown: the readers of a chat get the address of a guest who has shared a file.
	GuestAddressShown Fault = "guest-address-shown"
	// ConnectFeeIgnored: the price limit disregards connect fees.
	ConnectFeeIgnored Fault = "connect-fee-ignored"
	// ParkedVideoCharged: a party pays for video while it gets no picture.
	ParkedVideoCharged Fault = "parked-video-charged"
	// MuteLate: a muted participant is heard for about two seconds after a move.
	MuteLate Fault = "mute-late"
	// EchoHeard: a speaker hears itself.
	EchoHeard Fault = "echo-heard"
	// WhisperHeard: all participants hear a whisper.
	WhisperHeard Fault = "aside-heard"
	// PrivateTranscribed: the recognizer gets the speech of a participant who is muted, waits, is on hold or whispers.
	PrivateTranscribed Fault = "private-transcribed"
	// CaptionOverheard: a caption reaches participants who have not heard its speaker.
	CaptionOverheard Fault = "caption-overheard"
	// HiddenSeen: the video of a participant who waits, is on hold or talks in private is shown.
	HiddenSeen Fault = "hidden-seen"
	// HiddenSees: such a participant sees the others.
	HiddenSees Fault = "hidden-sees"
	// UnmutedUnasked: a moderator opens the microphone of a participant who has muted itself.
	UnmutedUnasked Fault = "unmuted-unasked"
	// NumbersShown: guests see the phone numbers of other callers, also while they wait for the host.
	NumbersShown Fault = "numbers-shown"
	// LobbySkipped: a guest who waits in the lobby gets in by a move, a failover or a partition.
	LobbySkipped Fault = "lobby-skipped"
	// GroupHeard: the breakout rooms and the main room hear one another.
	GroupHeard Fault = "group-heard"
	// GroupSeen: they see one another.
	GroupSeen Fault = "group-seen"
	// GroupForgotten: a move or a failover takes a participant from its breakout room to the main room.
	GroupForgotten Fault = "group-forgotten"
	// InterpreterOnFloor: an interpreter is heard by everybody.
	InterpreterOnFloor Fault = "interpreter-on-floor"
	// WebSocketTrusted: a rule that trusts an address also trusts the WebSockets that web pages open from there.
	WebSocketTrusted Fault = "websocket-trusted"
	// LinkOutlives: a person's sign-in link still works after the person has got another role.
	LinkOutlives Fault = "link-outlives"
	// SecretsAudited: the audit trail shows passwords, PINs and other secrets.
	SecretsAudited Fault = "secrets-audited"
	// CopyKept: a node that was off keeps its copy of a recording that was removed meanwhile.
	CopyKept Fault = "copy-kept"
	// WrongRoom: a caller joins any conference of which the node is already the focus.
	WrongRoom Fault = "wrong-room"
	// CallersMixedUp: at a shared port, packets from an unknown address are given to the latest call.
	CallersMixedUp Fault = "callers-mixed-up"
	// EventsShared: a customer receives the events of all customers.
	EventsShared Fault = "events-shared"
	// EventsCrowdedOut: one customer's events push those of the others out of the retained stream.
	EventsCrowdedOut Fault = "events-crowded-out"
	// CommandRepeated: a request that is retried with its idempotency key is executed again.
	CommandRepeated Fault = "command-repeated"
	// PortLeaked: the RTP ports of a call that has ended stay taken.
	PortLeaked Fault = "port-leaked"
	// PanicEscapes: a panic in one call, conference or request ends the node.
	PanicEscapes Fault = "panic-escapes"
)

// Injected bugs in proxies, repeated access codes, price lists and edits.
const (
	// ForwardedLocal: a request that a proxy on this machine has forwarded needs no token on an open API.
	ForwardedLocal Fault = "forwarded-local"
	// PublicAPIOpen: conclave dev needs no token from loopback although it has a public address or trusted proxies.
	PublicAPIOpen Fault = "public-api-open"
	// HopSpoofed: a client chooses its address by sending X-Forwarded-For.
	HopSpoofed Fault = "hop-spoofed"
	// ProxyAsSource: SIP over a forwarded WebSocket comes from the proxy's address.
	ProxyAsSource Fault = "proxy-as-source"
	// RepeatCounted: an outdated access code counts against the lockout each time.
	RepeatCounted Fault = "repeat-counted"
	// RepeatAnyRoom: a wrong access code is tried at further rooms without being counted.
	RepeatAnyRoom Fault = "repeat-any-room"
	// AmountsUnread: a price list is imported without a column of amounts that is not understood.
	AmountsUnread Fault = "amounts-unread"
	// BatchPartial: the commands of a batch that come before a refused one take effect.
	BatchPartial Fault = "batch-partial"
	// OfficePartial: a refused change of several office records keeps those that had room.
	OfficePartial Fault = "office-partial"
)

// Injected bugs in erasures.
const (
	// CodeGuessed: an erasure takes any digits after a * for a feature code, and so finds 584 in *991584.
	CodeGuessed Fault = "code-guessed"
	// BooksErased: the erasure of a customer or a reseller changes the operator's own entries.
	BooksErased Fault = "books-erased"
	// EvidenceErased: a customer erases usage records and traces within the protection period.
	EvidenceErased Fault = "evidence-erased"
	// HoldIgnored: records on legal hold are pruned and erased.
	HoldIgnored Fault = "hold-ignored"
)
