package store

import (
	"context"
	"time"

	"github.com/conclave-voice/conclave/store/money"
)

// Store is all of it. Consumers declare the few methods that they use; this sum
// is what an implementation provides and what storetest runs against.
type Store interface {
	Catalogue
	Carriers
	Callbacks
	Applications
	Offices
	OfficeRecords
	CallLinks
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

	// Deliver records all of a batch in one transaction, or nothing of it. In effect it is
	// as if each record's own method were called, kind by kind in the order of Batch's
	// fields, and as often repeated without harm. It takes two round trips to the
	// database however many records there are (three if a balance falls below its warning), and holds
	// no row between them. Where one is refused it is the error of
	// that one; to find out which, tell them one by one.
	Deliver(ctx context.Context, b Batch) error

	// Migrate brings the schema to this program's version. An older program may
	// go on running on the newer schema. Several nodes may migrate at once.
	// Before it, every other method is ErrSchema.
	Migrate(ctx context.Context) error
	// Once runs seed in one transaction if no call named name has succeeded
	// before, and says whether it ran. It is for first-time data. seed may be
	// run again from its beginning, must use tx only, and must return the errors
	// of its writes: after one of them the transaction is spent.
	Once(ctx context.Context, name string, seed func(ctx context.Context, tx Store) error) (ran bool, err error)
	// Together runs do in one transaction: all that it does by tx is kept, or nothing if it returns an
	// error. do may be run again from its beginning. Within a transaction, tx.Together does so for a part:
	// after its error, the rest may go on. Errors that are no answers (Answered) must be returned.
	Together(ctx context.Context, do func(ctx context.Context, tx Store) error) error
	// Draft runs do, and saves all that it has changed through d in one transaction, or nothing if it returns an
	// error. The round trips to the database hardly grow with the number of changes, and no lock is held while do runs.
	// do is run several times, at first with rows missing, and only the last run counts. So it must have no other
	// effect, must read the same rows each time, and should go on to its next change after an error.
	Draft(ctx context.Context, do func(ctx context.Context, d Draft) error) error
	// Ping says whether the database answers.
	Ping(ctx context.Context) error
	Close() error
}

// Catalogue is what calls are decided by: numbers, rules, users, tariffs. It
// changes seldom and is read for each call.
//
// What others refer to is not removed: that is ErrInUse, which names the first of them. Customers,
// accounts and tariffs are kept when they are removed, because the past refers to them. They can be
// read and restored, and nothing new can refer to them.
type Catalogue interface {
	// Names are those of the customers, accounts, tariffs, products, rooms and applications with these ids.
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
	// Customer is one with an id, removed or not.
	Customer(ctx context.Context, s Scope, id CustomerID) (Customer, error)
	ListCustomers(ctx context.Context, s Scope, p Page) ([]Customer, error)
	// CustomersNamed are those with this name or, if there is none, with one of its Spellings, or else
	// removed ones that were called so.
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
	// DeleteAccessNumber removes a number. The last by which rooms are reached is in use.
	DeleteAccessNumber(ctx context.Context, id AccessNumberID) error
	// ListAccessNumbers lists what the scope may use: its own and those of nobody, but none
	// that enters the room of another.
	ListAccessNumbers(ctx context.Context, s Scope, p Page) ([]AccessNumber, error)
	// CodeSpaces returns a few of the code spaces of the conference numbers that ask for the codes of a customer's
	// rooms. If space is not empty, it returns that one if the customer may use it, or none.
	CodeSpaces(ctx context.Context, c CustomerID, space string) ([]string, error)
	// AccessNumberByNumber finds what was dialled.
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
	// ListSIPUsers lists by name, then by realm. Page.After is the Address of a user.
	ListSIPUsers(ctx context.Context, p Page) ([]SIPUser, error)
	// SIPUsersOf is ListSIPUsers within a scope.
	SIPUsersOf(ctx context.Context, s Scope, p Page) ([]SIPUser, error)
	// RenameSIPUser puts u in the place of the user who had a name in its realm. ErrConflict: another
	// one has the new name.
	RenameSIPUser(ctx context.Context, username string, u SIPUser) error
	DeleteSIPUser(ctx context.Context, realm, username string) error
}

// Tariffs stores tariffs and their rates.
type Tariffs interface {
	CreateTariff(ctx context.Context, t Tariff) error
	ListTariffs(ctx context.Context, p Page) ([]Tariff, error)
	// TariffNamed finds the tariff with this id or name or, if there is none, with one of the
	// name's Spellings, or else a removed one that was called so. ErrInvalid: several have one; it
	// tells their ids.
	TariffNamed(ctx context.Context, idOrName string) (Tariff, error)
	// SetFreeWaiting changes whether guests who wait pay. Stays that have begun keep what was.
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
	// RatesAfter returns the next of them, limit at most: those that come after last, which names
	// its tariff, and nothing else for the first page.
	RatesAfter(ctx context.Context, last Rate, limit int) ([]Rate, error)
	// FindRates is RatesAfter for the rates that match a filter.
	FindRates(ctx context.Context, f RateFilter, last Rate, limit int) ([]Rate, error)
	// RateFor finds what an account pays by for a use of a service that begins at a time:
	// the rate, within the tariff that its product has for the service and number, or else
	// its own. ErrNotFound: it may not use the service by that number. It may be ErrBlockedPrefix.
	RateFor(ctx context.Context, a Account, s Service, number string, at time.Time) (Rate, error)
}

// Products stores products.
type Products interface {
	// PutProduct adds a product, or gives it another name and other services.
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
	// ListTokens lists those that are no sessions.
	ListTokens(ctx context.Context, p Page) ([]APIToken, error)
	// TokensOf is ListTokens within a scope. Only the operator's has the tokens of operators and resellers.
	TokensOf(ctx context.Context, s Scope, p Page) ([]APIToken, error)
	Token(ctx context.Context, id TokenID) (APIToken, error)
	// UpdateToken changes the name and the end of a token, and the customers and the ceiling of a reseller's.
	UpdateToken(ctx context.Context, t APIToken) error
	DeleteToken(ctx context.Context, id TokenID) error
}

// Rooms keeps rooms and their codes.
type Rooms interface {
	// CreateRoom adds a room. An empty HostCode or GuestCode is filled with a
	// random unused code of codeDigits digits (4 to 12), or is ErrNoFreeCode. It
	// returns the room as kept, with Version 1. ErrConflict names a code of r
	// that is taken, and not by whom. The account must be the customer's.
	CreateRoom(ctx context.Context, r Room, codeDigits int) (Room, error)
	Room(ctx context.Context, s Scope, id RoomID) (Room, error)
	ListRooms(ctx context.Context, s Scope, p Page) ([]Room, error)
	// RoomsNamed lists those with this name or, if there is none, with one of its Spellings.
	RoomsNamed(ctx context.Context, s Scope, name string, p Page) ([]Room, error)
	// UpdateRoom replaces the room whose Version is r.Version, codes included,
	// and returns it with the next version; ErrVersion if it has another.
	// CustomerID, AccountID, CodeSpace and CreatedAt are not changed. An empty code is filled
	// with a random one, of 6 digits or as many as the room had.
	UpdateRoom(ctx context.Context, s Scope, r Room) (Room, error)
	// DeleteRoom removes the room and frees its codes and numbers; its past conferences,
	// participants and xDRs stay. ErrInUse while a conference of it is open.
	DeleteRoom(ctx context.Context, s Scope, id RoomID) error
	// ChooseCodes says whether a customer may give a room the codes that r names and it does not
	// have yet. ErrConflict: one is taken. If another customer has it, that counts as a guess: after
	// MaxGuesses codes within GuessTime, nothing is told of codes in code spaces that others may
	// use, but ErrRandomOnly. An operator, whose scope is empty, may always.
	ChooseCodes(ctx context.Context, s Scope, r Room, at time.Time) error
	// RoomByCode finds the room and role that a code leads to.
	RoomByCode(ctx context.Context, codeSpace, code string) (CodeMatch, error)
}

// Conferences keeps conferences, who is in them, and their history.
type Conferences interface {
	// OpenConference records a new conference; one that has ended already (EndedAt
	// is set) as it was, whatever its epoch. For a KindMain that has not: an epoch lower than
	// one the room has had is ErrStaleEpoch, for a repetition too; while one of
	// the same epoch is open it is ErrConflict; an open one of a lower epoch is
	// closed, with the reason EndSuperseded, and this one takes its place.
	OpenConference(ctx context.Context, c Conference) error
	// RoomEpoch is the highest epoch that the room's main conferences have had; 0: none.
	RoomEpoch(ctx context.Context, room RoomID) (uint64, error)
	// HighestEpoch is the highest RoomEpoch of any room. It reads them all.
	HighestEpoch(ctx context.Context) (uint64, error)
	// CloseConference ends it. Closing twice keeps the first end; but EndDrain and EndMoved
	// take the place of EndSuperseded, for they are why, and so does any end that was not after it.
	CloseConference(ctx context.Context, id ConferenceID, at time.Time, reason string) error
	Conference(ctx context.Context, s Scope, id ConferenceID) (Conference, error)
	// ListConferences lists open ones, or with ended true all of them.
	ListConferences(ctx context.Context, s Scope, room RoomID, ended bool, p Page) ([]Conference, error)
	// ConferencesNamed lists open ones by the name of their room, as RoomsNamed does.
	ConferencesNamed(ctx context.Context, s Scope, room string, p Page) ([]Conference, error)

	Participant(ctx context.Context, s Scope, id ParticipantID) (Participant, error)
	// MoveStay says that a stay goes on in another conference. It is ErrNotFound if it has ended.
	MoveStay(ctx context.Context, m Move) error
	// MoveParticipant is MoveStay for a conference that the store knows.
	MoveParticipant(ctx context.Context, id ParticipantID, to ConferenceID, focus Place, epoch uint64) error
	// ListParticipants lists who is in, or with left true also who was.
	ListParticipants(ctx context.Context, s Scope, conference ConferenceID, left bool, p Page) ([]Participant, error)

	// AppendConferenceEvents adds to the history, all or none. Events already
	// there (same conference and Seq) are left as they are.
	AppendConferenceEvents(ctx context.Context, events []ConferenceEvent) error
	// ConferenceEvents returns the history up to and including until (zero: all), by Seq.
	ConferenceEvents(ctx context.Context, s Scope, id ConferenceID, until time.Time) ([]ConferenceEvent, error)
	// ConferenceEventsAfter returns the next of them behind a Seq, at most limit.
	ConferenceEventsAfter(ctx context.Context, s Scope, id ConferenceID, seq int64, limit int) ([]ConferenceEvent, error)
}

// Recordings keeps what has been recorded, and which node has the files.
type Recordings interface {
	// PutRecording inserts the recording, or records its end. Of several ends the latest
	// counts: a part of a partition may have thought that it was the last. Any end replaces
	// the guess of EndLostRecordings. It does nothing for a recording that has been removed.
	PutRecording(ctx context.Context, r Recording) error
	// PutSegment inserts the segment of a recording, or records its end, once. An end with audio
	// replaces one without. It does nothing for a recording that has been removed.
	PutSegment(ctx context.Context, s RecordingSegment) error
	// Recording is one that has not been removed, with its segments by number.
	Recording(ctx context.Context, s Scope, id RecordingID) (Recording, []RecordingSegment, error)
	// ListRecordings lists those that have not been removed.
	ListRecordings(ctx context.Context, s Scope, f RecordingFilter, p Page) ([]Recording, error)
	// RemoveRecording has a recording removed: nobody sees it any more, and the nodes
	// that have its files remove them (RemovedSegments). ErrInUse while it goes on.
	RemoveRecording(ctx context.Context, s Scope, id RecordingID, at time.Time, by string) error
	// ExpireRecordings has those removed, by RemovedByRetention, that ended longer ago than
	// they are to be kept, and returns how many. Those of rooms that do not say how long are
	// kept for standard; 0: for ever. It deletes the rows of those that were removed and have
	// no segment left.
	ExpireRecordings(ctx context.Context, now time.Time, standard time.Duration) (int, error)
	// EndLostRecordings ends those that nobody has gone on with since a time, with their last
	// segment, and returns how many: the node that wrote it has died, or no caller came back.
	EndLostRecordings(ctx context.Context, since time.Time) (int, error)
	// OpenSegments are those that the node writes, or was writing when it died.
	OpenSegments(ctx context.Context, node string) ([]RecordingSegment, error)
	// RemovedSegments are those whose files the node has and is to remove; some of them,
	// if there are many.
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

// Calls keeps the searchable trace of each call.
type Calls interface {
	// PutCall inserts the call or replaces what is known of it. A call that has
	// ended is not opened again.
	PutCall(ctx context.Context, c Call) error
	// AppendCallSteps adds steps, all or none; those already there (same call and Seq) stay as they are.
	AppendCallSteps(ctx context.Context, steps []CallStep) error
	Call(ctx context.Context, s Scope, id CallID) (Call, []CallStep, error)
	// ListCalls lists calls that started in [from, to), by when they did; zero bounds are open.
	ListCalls(ctx context.Context, s Scope, from, to time.Time, p Page) ([]Call, error)
	// SearchCalls lists calls in the same order that pass the filter. It looks through a part of a large
	// store at once: next is the Page.After of what follows, also where a page has few calls or none; empty:
	// that was all.
	SearchCalls(ctx context.Context, s Scope, f CallFilter, p Page) (found []Call, next string, err error)
}

// Accounts keeps accounts and their ledgers.
type Accounts interface {
	// CreateAccount adds an account. A Balance other than zero becomes its first
	// ledger entry (EntryTopUp, reason "opening balance", by author); Reserved
	// begins at zero. The tariff must have the account's currency.
	CreateAccount(ctx context.Context, a Account, author string) error
	Account(ctx context.Context, s Scope, id AccountID) (Account, error)
	// AccountByName finds the account whose name is one of the Spellings, the first first, or else the
	// latest removed one that was called so.
	AccountByName(ctx context.Context, s Scope, name string) (Account, error)
	ListAccounts(ctx context.Context, s Scope, p Page) ([]Account, error)
	// EditAccount changes what is given, all of it or nothing, and returns the account as it is
	// then. Tariff and product must be in its currency. Stays that run keep their prices.
	EditAccount(ctx context.Context, s Scope, id AccountID, e AccountEdit) (Account, error)
	// DeleteAccount removes an account that nothing refers to, as Catalogue says. One that has money, or
	// pays for calls that go on, is in use.
	DeleteAccount(ctx context.Context, id AccountID, at time.Time) error
	// RestoreAccount is as RestoreCustomer. ErrInUse: its customer is removed, too.
	RestoreAccount(ctx context.Context, id AccountID) (Account, error)
	// SetAccountTariff changes what the account pays by; product empty: it has none. Both
	// must be in its currency. Stays that run keep their prices.
	SetAccountTariff(ctx context.Context, id AccountID, tariff TariffID, product ProductID) error
	// SetAccountLimits changes credit limit, participant limit and block.
	SetAccountLimits(ctx context.Context, s Scope, id AccountID, creditLimit money.Amount, maxParticipants int, blocked bool) error
	// SetLowBalance changes what the account's owner is warned at: when the balance falls
	// below it, whatever changes it, the same transaction makes one EventLowBalance for each
	// webhook of the customer that wants it. Going on below it makes no more. nil: at nothing.
	SetLowBalance(ctx context.Context, s Scope, id AccountID, below *money.Amount) error
	// SetOfflineCredit changes what the account may use at each site while the store cannot be
	// asked. nil: what the nodes give to every account.
	SetOfflineCredit(ctx context.Context, s Scope, id AccountID, sum *money.Amount) error
	// PostEntry adds a ledger entry and changes the balance, in one
	// transaction. Balance is filled in. Posting an id again changes nothing
	// and returns the first entry; ErrConflict if that is another account's.
	PostEntry(ctx context.Context, e LedgerEntry) (LedgerEntry, error)
	ListEntries(ctx context.Context, s Scope, id AccountID, p Page) ([]LedgerEntry, error)
	// Audit compares each account's balance with its ledger, what it has reserved with its
	// open stays, and each xDR with what was charged for it. It reads everything there is:
	// it is for the night, not for the minute.
	Audit(ctx context.Context) (Audit, error)
}

// Usage is the life of a stay: begun with money reserved, kept up, settled once. A stay's conference is recorded with
// it if the store does not know it yet (Participant.Opened). Refusals by funds and limits are a [Shortage].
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
	// BeginCall is BeginStay for a call to the outside, which is in no conference, within limits of its
	// account: ErrCallsAtOnce, ErrCallsADay, and ErrAccountFull as above. p.JoinedAt is when it will be answered at the latest: of a
	// node that dies before, it costs nothing. TakeStay says when it was answered, and what it has become.
	//
	// It also begins the stay of an extra service. p.Places then limits the open stays of that service, and this reservation and
	// its extensions leave funds for ExtraHeadroomMinutes of the account's other stays.
	BeginCall(ctx context.Context, p Participant, amount money.Amount, limits CallLimits) error
	// TellCallLimit has a customer's webhooks know that a limit of an account has refused a call.
	TellCallLimit(ctx context.Context, customer CustomerID, l CallLimit, at time.Time) error
	// RefuseStay ends a stay of which BeginStay's answer was lost: its money is given back, and it
	// has no record. One that is not there cannot begin any more, for the database may still carry
	// out what it was asked. ErrNotFound if its conference is not there either.
	RefuseStay(ctx context.Context, p Participant) error
	// RecordStay records what a node promised while the store could not be asked: the
	// stay is recorded unless it has been, and what it has reserved is raised to
	// total, whether or not the account has so much, and whatever has become of
	// the conference. A lower total, and a stay that has ended, change nothing.
	RecordStay(ctx context.Context, p Participant, total money.Amount) error
	// TakeStay records that a stay's call goes on at another node, which meters and
	// settles it from now on: p.Ingress, in the run p.Incarnation, as the p.IngressTerm-th
	// to take it over. A stay that is not there yet is recorded, and total reserved, as
	// RecordStay does. One that has ended, or that a later node has taken, stays as it is.
	TakeStay(ctx context.Context, p Participant, total money.Amount) error
	// ExtendReservation raises what an open stay has reserved to total, so that
	// repeating it adds nothing; a lower total changes nothing.
	// ErrInsufficientFunds leaves it as it was, and so does ErrCallsADay for a participant who was called;
	// ErrClosed if the stay has ended.
	ExtendReservation(ctx context.Context, id ParticipantID, total money.Amount) error
	// ExtendCalledStay is ExtendReservation for a called participant in a conference. conferencing becomes its
	// Participant.ReservedConferencing.
	ExtendCalledStay(ctx context.Context, id ParticipantID, total, conferencing money.Amount) error
	// CallSpending is how much of its daily limit an account has used: spent today, reserved by running calls, or leased.
	CallSpending(ctx context.Context, id AccountID) (money.Amount, error)
	// SettleStay ends a stay, in one transaction: the participant's LeftAt and
	// Cause, its xDR, the ledger entry of its amount, the account's balance,
	// and the reservation given back. Exactly the first call for an id has an
	// effect; it returns true. A stay that was never begun is ErrNotFound. What
	// the xDR says of account, customer and room must be the stay's; its conference
	// may be a later one of the room, which the stay has gone on in. Where a later
	// node has taken the call over (TakeStay), that one settles, and this is false.
	// A stay whose record is provisional is settled a second time, by a record that is
	// not: it becomes the Correction, and the difference a ledger entry. If that correction was itself made for a failed
	// node, the final record adds a supplement: a record of the remaining difference, with the id [SupplementID].
	SettleStay(ctx context.Context, x XDR) (settled bool, err error)
	// SetParticipantRole records a role or ownership changed in the conference.
	SetParticipantRole(ctx context.Context, id ParticipantID, r Role, owner bool) error

	XDR(ctx context.Context, s Scope, id ParticipantID) (XDR, error)
	// ListXDRs lists by EndedAt, then by id. Page.After is the id of a record, or ErrInvalid.
	ListXDRs(ctx context.Context, s Scope, f XDRFilter, p Page) ([]XDR, error)
	// UsageByTime adds up xDRs as they are after their corrections, by the quarter of an hour in which the stays ended
	// and by currency, from the earliest on. Days of every time zone are made of such quarters.
	UsageByTime(ctx context.Context, s Scope, f XDRFilter) ([]UsageSum, error)
	// UsageByRoom adds them up by room and currency.
	UsageByRoom(ctx context.Context, s Scope, f XDRFilter) ([]UsageSum, error)
	// CarrierUsage adds up calls that ended in [from, to), by carrier and currencies.
	CarrierUsage(ctx context.Context, from, to time.Time) ([]CarrierUsage, error)
	// NewXDRs lists records for who fetches what is new: a record that comes later is always
	// listed behind those that have been listed, however late it is and whatever the clocks of
	// nodes say. Who goes on behind the last one gets each record once.
	NewXDRs(ctx context.Context, s Scope, f XDRFilter, p Page) ([]XDR, error)
	// NewCorrections lists records that have a Correction in the same way, by when they got it.
	NewCorrections(ctx context.Context, s Scope, f XDRFilter, p Page) ([]XDR, error)
}

// Webhooks keeps whom customers have told of events, and the events until some time after
// they have been told. Any node may tell them; each does for itself what it has claimed.
type Webhooks interface {
	// CreateWebhook adds a webhook; ErrInvalid if the customer has MaxWebhooks.
	CreateWebhook(ctx context.Context, w Webhook) error
	ListWebhooks(ctx context.Context, s Scope, p Page) ([]Webhook, error)
	// DeleteWebhook removes the webhook, and its events.
	DeleteWebhook(ctx context.Context, s Scope, id WebhookID) error
	// RotateSecret gives the webhook a new secret (Webhook.Rotated) and returns it as it is
	// then. Giving the same secret again changes nothing.
	RotateSecret(ctx context.Context, s Scope, id WebhookID, secret string, now, until time.Time) (Webhook, error)
	// TestWebhook makes an EventTest for the webhook. ErrInUse while many events wait for it.
	TestWebhook(ctx context.Context, s Scope, id WebhookID, at time.Time) (Event, error)
	// StreamWebhooks are those that ask for events of the stream.
	StreamWebhooks(ctx context.Context) ([]Webhook, error)
	// PutEvents has a webhook told of such events, each id once. ErrInUse while very many wait for it.
	PutEvents(ctx context.Context, id WebhookID, events []Event) error
	// ListEvents lists what the webhook was told, and is to be told.
	ListEvents(ctx context.Context, s Scope, id WebhookID, p Page) ([]Event, error)

	// ClaimEvents takes the oldest event that is due in each lane but those that are
	// busy, most at most, and counts an attempt. Nobody else gets them before until.
	ClaimEvents(ctx context.Context, now, until time.Time, busy []Lane, most int) ([]DueEvent, error)
	// EndAttempt records how the sending of a claimed event went. A failure does not count
	// when the event was claimed again since; nothing does when it has ended.
	EndAttempt(ctx context.Context, a Attempt) error
	// ForgetEvents deletes events that ended before t, some of them, and says how many.
	ForgetEvents(ctx context.Context, t time.Time) (int, error)
}

// Trail is the audit trail. Changes that are made under [WithClerk] are entered in it by the methods
// that make them, in the same transaction: those of Catalogue, Rooms and Webhooks, CreateAccount,
// EditAccount, PostEntry and RemoveRecording. Whoever gives other orders puts their entries.
type Trail interface {
	// PutTrailEntry enters what no transaction of the store has entered.
	PutTrailEntry(ctx context.Context, e TrailEntry) error
	// ListTrail lists by At. Page.After is the Cursor of an entry.
	ListTrail(ctx context.Context, s Scope, f TrailFilter, p Page) ([]TrailEntry, error)
	// ForgetTrail deletes entries from before t, some of them, and says how many.
	ForgetTrail(ctx context.Context, t time.Time) (int, error)
}
