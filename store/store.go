package store

import (
	"context"
	"time"

	"github.com/conclave-voice/conclave/store/money"
)

// Store is the whole interface, which implementations provide and storetest tests. Consumers declare only the methods that they use.
type Store interface {
	Catalogue
	Carriers
	Callbacks
	Applications
	Offices
	OfficeRecords
	CallLinks
	PhoneBooks
	People
	Prompts
	Brands
	Setup
	Rooms
	Conferences
	Recordings
	Transcripts
	Calls
	Accounts
	Usage
	Reports
	Leases
	Webhooks
	Trail
	Nodes
	Retention() Retention

	// Deliver records a batch atomically and idempotently, as if each record's own method were called, kind by kind in the order of
	// Batch's fields. It takes two round trips for any size (three if a balance falls below its warning), and locks no row between them.
	// It returns the error of a refused record; deliver them singly to find out which. It drops the steps of pruned calls, and the
	// events and ends of pruned conferences.
	Deliver(ctx context.Context, b Batch) error

	// Migrate upgrades the schema to this release's version. Older releases can keep running on it. Several nodes may migrate at once.
	// Before it, every other method returns ErrSchema.
	Migrate(ctx context.Context) error
	// Once runs seed in one transaction unless a call with that name has succeeded before, and reports whether it ran. It is for initial
	// data. seed may be retried, must use only tx, and must return the errors of its writes, which abort the transaction.
	Once(ctx context.Context, name string, seed func(ctx context.Context, tx Store) error) (ran bool, err error)
	// Draft runs do, and saves all that it has changed through d in one transaction, or nothing if it returns an
	// error. The round trips to the database hardly grow with the number of changes, and no lock is held while do runs.
	// do is run several times, at first with rows missing, and only the last run counts. So it must have no other
	// effect, must read the same rows each time, and should go on to its next change after an error.
	Draft(ctx context.Context, do func(ctx context.Context, d Draft) error) error
	// Ping returns an error unless the database answers.
	Ping(ctx context.Context) error
	Close() error
}

// Catalogue has the data for call setup: numbers, rules, users, tariffs. It seldom changes, and is read for each call.
//
// Removing a referenced object returns ErrInUse, which names the first references. Customers, accounts and tariffs are soft-deleted,
// because history refers to them. They can be read and restored, but nothing new can refer to them.
type Catalogue interface {
	NameLister
	// Names returns the names of the customers, accounts, tariffs, products, rooms and applications with these ids.
	Names(ctx context.Context, ids []string) (map[string]string, error)

	Customers
	AccessNumbers
	CallRules
	SIPUsers
	Tariffs
	Products
	Tokens
}

// Customers stores customers.
type Customers interface {
	CreateCustomer(ctx context.Context, c Customer) error
	// Customer returns a customer, even a removed one.
	Customer(ctx context.Context, s Scope, id CustomerID) (Customer, error)
	ListCustomers(ctx context.Context, s Scope, p Page) ([]Customer, error)
	// CustomersNamed returns the customers with this name, or else with one of its Spellings, or else removed ones that had it.
	CustomersNamed(ctx context.Context, s Scope, name string) ([]Customer, error)
	RenameCustomer(ctx context.Context, id CustomerID, name string) (Customer, error)
	// AccountsEndingCalls returns the blocked accounts that have EndsCalls set.
	AccountsEndingCalls(ctx context.Context) ([]AccountID, error)
	DeleteCustomer(ctx context.Context, id CustomerID, at time.Time) error
	// RestoreCustomer undoes a removal. ErrConflict: another one has the name now.
	RestoreCustomer(ctx context.Context, id CustomerID) (Customer, error)
}

// AccessNumbers stores access numbers.
type AccessNumbers interface {
	// CreateAccessNumber adds a number. Its room, if it has one, must be there;
	// when that room is removed, the number asks for codes.
	CreateAccessNumber(ctx context.Context, n AccessNumber) error
	AccessNumber(ctx context.Context, s Scope, id AccessNumberID) (AccessNumber, error)
	// UpdateAccessNumber replaces the number with this id.
	UpdateAccessNumber(ctx context.Context, n AccessNumber) error
	// DeleteAccessNumber removes a number. The last one that leads to some rooms counts as in use.
	DeleteAccessNumber(ctx context.Context, id AccessNumberID) error
	// ListAccessNumbers lists the scope's own and the shared numbers, except those that enter another customer's room.
	ListAccessNumbers(ctx context.Context, s Scope, p Page) ([]AccessNumber, error)
	// CodeSpaces returns a few of the code spaces of the conference numbers that ask for the codes of a customer's
	// rooms. If space is not empty, it returns that one if the customer may use it, or none.
	CodeSpaces(ctx context.Context, c CustomerID, space string) ([]string, error)
	// AccessNumberByNumber looks up a dialled number.
	AccessNumberByNumber(ctx context.Context, number string) (AccessNumber, error)
}

// CallRules stores call rules.
type CallRules interface {
	CreateCallRule(ctx context.Context, r CallRule) error
	// ListCallRules returns all rules by ascending position.
	ListCallRules(ctx context.Context) ([]CallRule, error)
	// UpdateCallRule replaces the rule with this id.
	UpdateCallRule(ctx context.Context, r CallRule) error
	DeleteCallRule(ctx context.Context, id RuleID) error
}

// SIPUsers stores SIP users.
type SIPUsers interface {
	// PutSIPUser adds or replaces a user. ErrInvalid: its Number changes, and is no access number of its customer.
	PutSIPUser(ctx context.Context, u SIPUser) error
	SIPUser(ctx context.Context, realm, username string) (SIPUser, error)
	// SIPUsersOf lists by name, then by realm. Page.After is the Address of a user.
	SIPUsersOf(ctx context.Context, s Scope, p Page) ([]SIPUser, error)
	// RenameSIPUser replaces the user named username in its realm with u. ErrConflict: the new name is taken.
	RenameSIPUser(ctx context.Context, username string, u SIPUser) error
	DeleteSIPUser(ctx context.Context, realm, username string) error
}

// Tariffs stores tariffs and their rates.
type Tariffs interface {
	CreateTariff(ctx context.Context, t Tariff) error
	ListTariffs(ctx context.Context, p Page) ([]Tariff, error)
	// TariffNamed finds the tariff with this id or name, or else with one of the name's Spellings, or else a removed one that had it. If
	// several match, ErrInvalid lists their ids.
	TariffNamed(ctx context.Context, idOrName string) (Tariff, error)
	// SetFreeWaiting changes whether waiting guests pay. Running stays are unaffected.
	SetFreeWaiting(ctx context.Context, id TariffID, free bool) (Tariff, error)
	RenameTariff(ctx context.Context, id TariffID, name string) (Tariff, error)
	DeleteTariff(ctx context.Context, id TariffID, at time.Time) error
	// RestoreTariff is as RestoreCustomer.
	RestoreTariff(ctx context.Context, id TariffID) (Tariff, error)
	// PutRate adds a rate, or replaces the one of the same tariff, service, prefix and time.
	PutRate(ctx context.Context, r Rate) error
	// PutRates is PutRate for many rates of one tariff: all or none. ErrInvalid: one is there twice.
	PutRates(ctx context.Context, rates []Rate) error
	// DeleteRate removes the rate of this tariff, service, prefix and time.
	DeleteRate(ctx context.Context, r Rate) error
	// ListRates returns the tariff's rates by service, prefix and time.
	ListRates(ctx context.Context, t TariffID) ([]Rate, error)
	// FindRates returns up to limit rates after last that match a filter. For the first page, last has only its tariff set.
	FindRates(ctx context.Context, f RateFilter, last Rate, limit int) ([]Rate, error)
	// RateFor finds an account's rate for a use of a service that begins at a time, in its product's tariff for the service and number, or
	// else in its own. ErrNotFound, which may be ErrBlockedPrefix: it may not use the service with that number.
	RateFor(ctx context.Context, a Account, s Service, number string, at time.Time) (Rate, error)
}

// Products stores products.
type Products interface {
	// PutProduct adds a product, or updates its name and services.
	PutProduct(ctx context.Context, p Product) error
	ListProducts(ctx context.Context, p Page) ([]Product, error)
	// ProductNamed finds a product as TariffNamed finds a tariff.
	ProductNamed(ctx context.Context, idOrName string) (Product, error)
	DeleteProduct(ctx context.Context, id ProductID) error
}

// Tokens stores API tokens.
type Tokens interface {
	CreateToken(ctx context.Context, t APIToken) error
	// TokenByHash finds a token by the hex SHA-256 of its secret. Expiry is the caller's to check.
	TokenByHash(ctx context.Context, hash string) (APIToken, error)
	// ListTokens lists the tokens that are not sessions.
	ListTokens(ctx context.Context, p Page) ([]APIToken, error)
	// TokensOf is ListTokens within a scope. Only the operator's has the tokens of operators and resellers.
	TokensOf(ctx context.Context, s Scope, p Page) ([]APIToken, error)
	Token(ctx context.Context, id TokenID) (APIToken, error)
	// UpdateToken changes the name and the end of a token, and the customers and the ceiling of a reseller's.
	UpdateToken(ctx context.Context, t APIToken) error
	DeleteToken(ctx context.Context, id TokenID) error
}

// Rooms stores rooms and their codes.
type Rooms interface {
	// CreateRoom adds a room, and returns it as stored, with Version 1. An empty HostCode or GuestCode gets a random unused code of
	// codeDigits digits (4 to 12), or the error is ErrNoFreeCode. ErrConflict names a taken code, but not its owner. The account must be
	// the customer's.
	CreateRoom(ctx context.Context, r Room, codeDigits int) (Room, error)
	Room(ctx context.Context, s Scope, id RoomID) (Room, error)
	ListRooms(ctx context.Context, s Scope, p Page) ([]Room, error)
	// RoomsNamed lists those with this name or, if there is none, with one of its Spellings.
	RoomsNamed(ctx context.Context, s Scope, name string, p Page) ([]Room, error)
	// UpdateRoom replaces the room whose Version is r.Version, codes included,
	// and returns it with the next version; ErrVersion if it has another.
	// CustomerID, AccountID and CreatedAt are not changed, and CodeSpace only if the room is Numberless. An empty code is filled
	// with a random one, of 6 digits or as many as the room had.
	UpdateRoom(ctx context.Context, s Scope, r Room) (Room, error)
	// DeleteRoom removes the room and frees its codes and numbers; its past conferences,
	// participants and xDRs stay. ErrInUse while a conference of it is open.
	DeleteRoom(ctx context.Context, s Scope, id RoomID) error
	// ChooseCodes checks that a customer may give a room the new codes in r. ErrConflict: one is taken. Another customer's code counts as
	// a guess: after MaxGuesses codes within GuessTime, shared code spaces return only ErrRandomOnly. An operator, whose scope is empty,
	// is always allowed.
	ChooseCodes(ctx context.Context, s Scope, r Room, at time.Time) error
	// RoomByCode finds the room and role that a code leads to.
	RoomByCode(ctx context.Context, codeSpace, code string) (CodeMatch, error)
	// OwnerPhone returns the zero value for a room that has no owner, or does not exist.
	OwnerPhone(ctx context.Context, id RoomID) (OwnerPhone, error)
}

// Conferences stores conferences, their participants and their history.
type Conferences interface {
	// OpenConference records a new conference. An ended one (EndedAt is set) is stored as given, whatever its epoch. For a running
	// KindMain it returns ErrStaleEpoch if the room has had a higher epoch, even on a repeated call, and ErrConflict while one of the same
	// epoch is open. It closes an open one of a lower epoch with EndSuperseded.
	OpenConference(ctx context.Context, c Conference) error
	// RoomEpoch is the highest epoch that the room's main conferences have had; 0: none.
	RoomEpoch(ctx context.Context, room RoomID) (uint64, error)
	// HighestEpoch is the highest RoomEpoch of any room. It reads them all.
	HighestEpoch(ctx context.Context) (uint64, error)
	// CloseConference ends a conference. The first end wins, except that EndSuperseded is replaced by its causes, EndDrain and EndMoved,
	// and by any end that is not later.
	CloseConference(ctx context.Context, id ConferenceID, at time.Time, reason string) error
	Conference(ctx context.Context, s Scope, id ConferenceID) (Conference, error)
	// ListConferences lists open ones, or with ended true all of them.
	ListConferences(ctx context.Context, s Scope, room RoomID, ended bool, p Page) ([]Conference, error)
	// ConferencesNamed lists open ones by the name of their room, as RoomsNamed does.
	ConferencesNamed(ctx context.Context, s Scope, room string, p Page) ([]Conference, error)

	Participant(ctx context.Context, s Scope, id ParticipantID) (Participant, error)
	// MoveStay moves a stay to another conference. It returns ErrNotFound if the stay has ended.
	MoveStay(ctx context.Context, m Move) error
	// ListParticipants lists the current participants and, if left is set, the former ones.
	ListParticipants(ctx context.Context, s Scope, conference ConferenceID, left bool, p Page) ([]Participant, error)

	// AppendConferenceEvents adds to the history, all or none. Events already
	// there (same conference and Seq) are left as they are.
	AppendConferenceEvents(ctx context.Context, events []ConferenceEvent) error
	// ConferenceEvents returns the history up to and including until (zero: all), by Seq.
	ConferenceEvents(ctx context.Context, s Scope, id ConferenceID, until time.Time) ([]ConferenceEvent, error)
	// ConferenceEventsAfter returns up to limit events after seq.
	ConferenceEventsAfter(ctx context.Context, s Scope, id ConferenceID, seq int64, limit int) ([]ConferenceEvent, error)
}

// Recordings stores recordings and the locations of their files.
type Recordings interface {
	// PutRecording inserts the recording, or records its end. The latest end wins, because each side of a partition may report one. Any
	// end replaces the guess of EndLostRecordings. It ignores a removed recording.
	PutRecording(ctx context.Context, r Recording) error
	// PutSegment inserts the segment of a recording, or records its end, once. An end with audio
	// replaces one without. It does nothing for a recording that has been removed.
	PutSegment(ctx context.Context, s RecordingSegment) error
	// Recording returns a recording that has not been removed, with its segments by number.
	Recording(ctx context.Context, s Scope, id RecordingID) (Recording, []RecordingSegment, error)
	// ListRecordings lists those that have not been removed.
	ListRecordings(ctx context.Context, s Scope, f RecordingFilter, p Page) ([]Recording, error)
	// RemoveRecording hides a recording, and the nodes then delete its files (RemovedSegments). It returns ErrInUse while the recording
	// runs.
	RemoveRecording(ctx context.Context, s Scope, id RecordingID, at time.Time, by string) error
	// ExpireRecordings removes recordings past their retention, as RemovedByRetention, and returns how many. standard is the default
	// retention; 0: for ever. It deletes the rows of removed recordings without segments.
	ExpireRecordings(ctx context.Context, now time.Time, standard time.Duration) (int, error)
	// EndLostRecordings ends, with their last segment, the recordings that no node has continued since a time, and returns how many. Their
	// node has died, or no caller came back.
	EndLostRecordings(ctx context.Context, since time.Time) (int, error)
	// OpenSegments returns the segments that the node is writing, or was when it died.
	OpenSegments(ctx context.Context, node string) ([]RecordingSegment, error)
	// RemovedSegments returns a bounded number of segments whose files the node must delete.
	RemovedSegments(ctx context.Context, node string) ([]RecordingSegment, error)
	// ForgetSegment deletes the row of a segment whose files are gone. Deleting it again
	// changes nothing.
	ForgetSegment(ctx context.Context, id SegmentID) error

	// FinishedSegments returns those of ids that have ended and have audio.
	FinishedSegments(ctx context.Context, ids []SegmentID) ([]SegmentID, error)
	// RemovedRecordings returns those of ids that have been removed, however long ago.
	RemovedRecordings(ctx context.Context, ids []RecordingID) ([]RecordingID, error)
	// RecordingsRemovedSince returns the first removals from a time on, at most limit.
	RecordingsRemovedSince(ctx context.Context, since time.Time, limit int) ([]RecordingID, error)
	// RestoreRemovals removes recordings whose removal the database has lost, whether or not it has their rows.
	RestoreRemovals(ctx context.Context, ids []RecordingID, at time.Time) error
	// UnpurgedRecordings returns removed recordings for which MarkRecordingPurged has not been called: at most limit, in the order of
	// their ids, beginning behind after.
	UnpurgedRecordings(ctx context.Context, after RecordingID, limit int) ([]RecordingID, error)
	// MarkRecordingPurged records that the bucket has no files of a removed recording.
	MarkRecordingPurged(ctx context.Context, id RecordingID) error
}

// Calls stores the searchable trace of each call.
type Calls interface {
	// PutCall inserts or updates a call. An ended call is not reopened.
	PutCall(ctx context.Context, c Call) error
	// AppendCallSteps adds steps, all or none; those already there (same call and Seq) stay as they are.
	AppendCallSteps(ctx context.Context, steps []CallStep) error
	Call(ctx context.Context, s Scope, id CallID) (Call, []CallStep, error)
	// Legs returns a leg with the others of its call and of the calls connected to that, by start time, as far as the scope has them.
	// Of more than MaxLegs it prefers the answered ones, and sets cut.
	Legs(ctx context.Context, s Scope, id CallID) (legs []TracedLeg, cut bool, err error)
	// WholeCalls lists calls, the newest first. It pages like SearchCalls.
	WholeCalls(ctx context.Context, f WholeCallFilter, p Page) (calls []WholeCall, next string, err error)
	// SearchCalls lists the matching calls by start time. Each scan is bounded, so a page may be short or empty. next is the following
	// Page.After, or empty at the end.
	SearchCalls(ctx context.Context, s Scope, f CallFilter, p Page) (found []Call, next string, err error)
}

// Accounts stores accounts and their ledgers.
type Accounts interface {
	// CreateAccount adds an account. A Balance other than zero becomes its first
	// ledger entry (EntryTopUp, reason "opening balance", by author); Reserved
	// begins at zero. The tariff must have the account's currency.
	CreateAccount(ctx context.Context, a Account, author string) error
	Account(ctx context.Context, s Scope, id AccountID) (Account, error)
	// AccountByName finds the account with the first matching one of the name's Spellings, or else the latest removed one that had the
	// name.
	AccountByName(ctx context.Context, s Scope, name string) (Account, error)
	ListAccounts(ctx context.Context, s Scope, p Page) ([]Account, error)
	// EditAccount applies an edit atomically, and returns the updated account. Tariff and product must be in its currency. Running stays
	// keep their prices.
	EditAccount(ctx context.Context, s Scope, id AccountID, e AccountEdit) (Account, error)
	// DeleteAccount removes an unreferenced account; see Catalogue. One with money or running calls is in use.
	DeleteAccount(ctx context.Context, id AccountID, at time.Time) error
	// RestoreAccount is as RestoreCustomer. ErrInUse: its customer is removed, too.
	RestoreAccount(ctx context.Context, id AccountID) (Account, error)
	// PostEntry adds a ledger entry and changes the balance, in one
	// transaction. Balance is filled in. Posting an id again changes nothing
	// and returns the first entry; ErrConflict if that is another account's.
	PostEntry(ctx context.Context, e LedgerEntry) (LedgerEntry, error)
	ListEntries(ctx context.Context, s Scope, id AccountID, p Page) ([]LedgerEntry, error)
	// Audit compares each account's balance with its ledger, its reserved amount with its open stays, and each xDR with its charges. It
	// reads everything, so it is meant for nightly runs.
	Audit(ctx context.Context) (Audit, error)
}

// Usage covers a stay's life cycle: it begins with a reservation, is extended, and is settled once. A conference that the store lacks is
// recorded with its stay (Participant.Opened). Refusals by funds and limits are a [Shortage].
type Usage interface {
	// BeginStay records that a participant joined and reserves amount of its
	// account, in one transaction. ErrInsufficientFunds where
	// balance + credit limit - reserved does not cover it, and then nothing is
	// recorded. Beginning an id again changes nothing. An amount of zero
	// reserves nothing and always fits. ErrStaleEpoch if the conference has been
	// superseded or has moved to another node, ErrClosed if it has ended. ErrAccountFull
	// if p.Places are taken: by all open stays in conferences and people who are being called into
	// one, at any node that has been heard of lately.
	BeginStay(ctx context.Context, p Participant, amount money.Amount) error
	// BeginCall is BeginStay for an outbound call, which is in no conference. It enforces the account's limits: ErrCallsAtOnce,
	// ErrCallsADay, and ErrAccountFull as above. p.JoinedAt is the latest possible answer time, so the call is free if its node dies
	// earlier. TakeStay records the actual answer time and the stay's later state.
	//
	// It also begins the stay of an extra service. p.Places then limits the open stays of that service, and this reservation and
	// its extensions leave funds for ExtraHeadroomMinutes of the account's other stays.
	BeginCall(ctx context.Context, p Participant, amount money.Amount, limits CallLimits) error
	// NotifyCallLimit notifies a customer's webhooks that an account's limit has refused a call.
	NotifyCallLimit(ctx context.Context, customer CustomerID, l CallLimit, at time.Time) error
	// RefuseStay ends a stay whose BeginStay response was lost: its reservation is released, and it gets no record. An unknown stay is
	// barred from beginning, because the database may still run that request. ErrNotFound if its conference is unknown too.
	RefuseStay(ctx context.Context, p Participant) error
	// RecordStay records a promise that a node made without the store. It inserts the stay if needed and raises its reservation to total,
	// regardless of the funds and the conference's state. A lower total or an ended stay changes nothing.
	RecordStay(ctx context.Context, p Participant, total money.Amount) error
	// TakeStay records takeover number p.IngressTerm of a stay's call: p.Ingress, in the run p.Incarnation, now meters and settles it. An
	// unknown stay is recorded, and total reserved, as by RecordStay. One that has ended, or that a later node has taken, is unchanged.
	TakeStay(ctx context.Context, p Participant, total money.Amount) error
	// ExtendReservation idempotently raises an open stay's reservation to total; a lower total changes nothing. It fails without effect
	// with ErrInsufficientFunds, ErrCallsADay for a called participant, or ErrClosed if the stay has ended.
	ExtendReservation(ctx context.Context, id ParticipantID, total money.Amount) error
	// ExtendCalledStay is ExtendReservation for a called participant in a conference. conferencing becomes its
	// Participant.ReservedConferencing.
	ExtendCalledStay(ctx context.Context, id ParticipantID, total, conferencing money.Amount) error
	// CallSpending is how much of its daily limit an account has used: spent today, reserved by running calls, or leased.
	CallSpending(ctx context.Context, id AccountID) (money.Amount, error)
	// SettleStay ends a stay in one transaction: it writes LeftAt, Cause, the xDR, the ledger entry and the balance, and releases the
	// reservation. Only the first call for an id has an effect, and returns true. A stay that never began is ErrNotFound. The xDR's
	// account, customer and room must be the stay's; its conference may be a later one of the room. It returns false if a later node has
	// taken the call over (TakeStay), because that node settles. A final record settles a provisional one again: it becomes the
	// Correction, and the difference a ledger entry. If that correction was itself made for a failed node, the final record adds a
	// supplement: a record of the remaining difference, with the id [SupplementID].
	SettleStay(ctx context.Context, x XDR) (settled bool, err error)
	// SetParticipantRole records a role or ownership changed in the conference.
	SetParticipantRole(ctx context.Context, id ParticipantID, r Role, owner bool) error

	XDR(ctx context.Context, s Scope, id ParticipantID) (XDR, error)
	// ListXDRs lists by EndedAt, then by id. Page.After is the id of a record, or ErrInvalid.
	ListXDRs(ctx context.Context, s Scope, f XDRFilter, p Page) ([]XDR, error)
	// UsageByTime sums corrected xDRs by currency and by the quarter hour of their end, earliest first. Days in every time zone consist of
	// such quarters.
	UsageByTime(ctx context.Context, s Scope, f XDRFilter) ([]UsageSum, error)
	// UsageByRoom adds them up by room and currency.
	UsageByRoom(ctx context.Context, s Scope, f XDRFilter) ([]UsageSum, error)
	// CarrierUsage adds up calls that ended in [from, to), by carrier and currencies.
	CarrierUsage(ctx context.Context, from, to time.Time) ([]CarrierUsage, error)
	// NewXDRs lists records for incremental export. A new record always follows those already listed, regardless of delays and clock skew,
	// so a client that resumes after the last one gets each record once.
	NewXDRs(ctx context.Context, s Scope, f XDRFilter, p Page) ([]XDR, error)
	// NewCorrections lists records that have a Correction in the same way, by when they got it.
	NewCorrections(ctx context.Context, s Scope, f XDRFilter, p Page) ([]XDR, error)
}

// Webhooks stores webhooks, and their events until some time after delivery. Any node may claim events and deliver them.
type Webhooks interface {
	// CreateWebhook adds a webhook; ErrInvalid if the customer has MaxWebhooks.
	CreateWebhook(ctx context.Context, w Webhook) error
	ListWebhooks(ctx context.Context, s Scope, p Page) ([]Webhook, error)
	// DeleteWebhook removes the webhook, and its events.
	DeleteWebhook(ctx context.Context, s Scope, id WebhookID) error
	// RotateSecret sets a new secret (Webhook.Rotated), and returns the updated webhook. It is idempotent.
	RotateSecret(ctx context.Context, s Scope, id WebhookID, secret string, now, until time.Time) (Webhook, error)
	// TestWebhook makes an EventTest for the webhook. ErrInUse while many events wait for it.
	TestWebhook(ctx context.Context, s Scope, id WebhookID, at time.Time) (Event, error)
	// StreamWebhooks returns the webhooks that subscribe to stream events.
	StreamWebhooks(ctx context.Context) ([]Webhook, error)
	// PutEvents queues such events for a webhook, each id once. ErrInUse while its queue is full. Events that are all
	// urgent have twice the room.
	PutEvents(ctx context.Context, id WebhookID, events []Event) error
	// ListEvents lists a webhook's past and pending events.
	ListEvents(ctx context.Context, s Scope, id WebhookID, p Page) ([]Event, error)

	// ClaimEvents claims the oldest due event of each lane that is not busy, up to most, and counts an attempt. The claim expires at
	// until.
	ClaimEvents(ctx context.Context, now, until time.Time, busy []Lane, most int) ([]DueEvent, error)
	// EndAttempt records the result of sending a claimed event. It ignores a failure if the event was claimed again, and any result if it
	// has ended.
	EndAttempt(ctx context.Context, a Attempt) error
	// ForgetEvents deletes some events that ended before t, and returns how many.
	ForgetEvents(ctx context.Context, t time.Time) (int, error)
}

// Trail is the audit trail. Under [WithAuditor], these methods write their entries in the same transaction: those of Catalogue, Rooms and
// Webhooks, CreateAccount, EditAccount, PostEntry and RemoveRecording. For other operations the caller puts the entry.
type Trail interface {
	// PutTrailEntry adds an entry that no transaction of the store has written.
	PutTrailEntry(ctx context.Context, e TrailEntry) error
	// ListTrail lists by At. Page.After is the Cursor of an entry.
	ListTrail(ctx context.Context, s Scope, f TrailFilter, p Page) ([]TrailEntry, error)
}
