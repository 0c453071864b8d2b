package backend

import (
	"context"
	"io"
	"time"

	"github.com/conclave-voice/conclave/api/v1"
	"github.com/conclave-voice/conclave/callflow/member"
	"github.com/conclave-voice/conclave/callflow/peers"
	"github.com/conclave-voice/conclave/cluster/gossip"
	"github.com/conclave-voice/conclave/cluster/membership"
	"github.com/conclave-voice/conclave/conference"
	"github.com/conclave-voice/conclave/conference/recording/copies"
	"github.com/conclave-voice/conclave/store"
	"github.com/conclave-voice/conclave/store/journal"
	"github.com/conclave-voice/conclave/store/money"
)

// Store is the part of the store that the API uses. Package store has the contracts.
type Store interface {
	store.Catalogue
	store.Carriers
	store.Callbacks
	store.Applications
	store.Offices
	store.CallLinks
	store.PhoneBooks
	store.People
	store.Prompts
	store.Reports
	store.Brands
	store.Setup
	Retention() store.Retention
	store.Rooms
	store.Transcripts
	Drafts
	Conferences
	Accounts
	Calls
	Records
	Recordings
	Webhooks
	Trail
}

// Drafts is [store.Store.Draft].
type Drafts interface {
	Draft(ctx context.Context, do func(ctx context.Context, d store.Draft) error) error
}

// Trail is the audit trail.
type Trail interface {
	ListTrail(ctx context.Context, s store.Scope, f store.TrailFilter, p store.Page) ([]store.TrailEntry, error)
}

// Conferences are read only: the focus writes them.
type Conferences interface {
	Conference(ctx context.Context, s store.Scope, id store.ConferenceID) (store.Conference, error)
	ListConferences(ctx context.Context, s store.Scope, room store.RoomID, ended bool, p store.Page) ([]store.Conference, error)
	ConferencesNamed(ctx context.Context, s store.Scope, room string, p store.Page) ([]store.Conference, error)
	Participant(ctx context.Context, s store.Scope, id store.ParticipantID) (store.Participant, error)
	ListParticipants(ctx context.Context, s store.Scope, id store.ConferenceID, left bool, p store.Page) ([]store.Participant, error)
	ConferenceEvents(ctx context.Context, s store.Scope, id store.ConferenceID, until time.Time) ([]store.ConferenceEvent, error)
	ConferenceEventsAfter(ctx context.Context, s store.Scope, id store.ConferenceID, seq int64, limit int) ([]store.ConferenceEvent, error)
}

// Accounts creates, reads and edits accounts. Only the Ledger changes their balances.
type Accounts interface {
	Account(ctx context.Context, s store.Scope, id store.AccountID) (store.Account, error)
	AccountByName(ctx context.Context, s store.Scope, name string) (store.Account, error)
	ListAccounts(ctx context.Context, s store.Scope, p store.Page) ([]store.Account, error)
	DeleteAccount(ctx context.Context, id store.AccountID, at time.Time) error
	RestoreAccount(ctx context.Context, id store.AccountID) (store.Account, error)
	ListEntries(ctx context.Context, s store.Scope, id store.AccountID, p store.Page) ([]store.LedgerEntry, error)
	Audit(ctx context.Context) (store.Audit, error)
}

// Calls reads call traces.
type Calls interface {
	Call(ctx context.Context, s store.Scope, id store.CallID) (store.Call, []store.CallStep, error)
	Legs(ctx context.Context, s store.Scope, id store.CallID) (legs []store.TracedLeg, cut bool, err error)
	WholeCalls(ctx context.Context, f store.WholeCallFilter, p store.Page) (calls []store.WholeCall, next string, err error)
	SearchCalls(ctx context.Context, s store.Scope, f store.CallFilter, p store.Page) (found []store.Call, next string, err error)
}

// Records reads xDRs.
type Records interface {
	XDR(ctx context.Context, s store.Scope, id store.ParticipantID) (store.XDR, error)
	ListXDRs(ctx context.Context, s store.Scope, f store.XDRFilter, p store.Page) ([]store.XDR, error)
	UsageByTime(ctx context.Context, s store.Scope, f store.XDRFilter) ([]store.UsageSum, error)
	UsageByRoom(ctx context.Context, s store.Scope, f store.XDRFilter) ([]store.UsageSum, error)
	CarrierUsage(ctx context.Context, from, to time.Time) ([]store.CarrierUsage, error)
	NewXDRs(ctx context.Context, s store.Scope, f store.XDRFilter, p store.Page) ([]store.XDR, error)
	NewCorrections(ctx context.Context, s store.Scope, f store.XDRFilter, p store.Page) ([]store.XDR, error)
}

// Recordings reads and removes recordings.
type Recordings interface {
	Recording(ctx context.Context, s store.Scope, id store.RecordingID) (store.Recording, []store.RecordingSegment, error)
	ListRecordings(ctx context.Context, s store.Scope, f store.RecordingFilter, p store.Page) ([]store.Recording, error)
	RemoveRecording(ctx context.Context, s store.Scope, id store.RecordingID, at time.Time, by string) error
}

// Webhooks creates, tests and removes webhooks. Package webhook delivers their events.
type Webhooks interface {
	CreateWebhook(ctx context.Context, w store.Webhook) error
	ListWebhooks(ctx context.Context, s store.Scope, p store.Page) ([]store.Webhook, error)
	DeleteWebhook(ctx context.Context, s store.Scope, id store.WebhookID) error
	RotateSecret(ctx context.Context, s store.Scope, id store.WebhookID, secret string, now, until time.Time) (store.Webhook, error)
	TestWebhook(ctx context.Context, s store.Scope, id store.WebhookID, at time.Time) (store.Event, error)
	ListEvents(ctx context.Context, s store.Scope, id store.WebhookID, p store.Page) ([]store.Event, error)
}

// Copies finds the nodes and the bucket that have finished segments; a copies.Library.
type Copies interface {
	Locate(ctx context.Context, id store.RecordingID, segments []store.SegmentID) map[store.SegmentID]copies.Locations
}

// Files opens files of recordings on any node: the mix of a segment, or a
// participant's track. It returns store.ErrNotFound if there is no such file, and
// rpc.ErrUnreachable if its node is unreachable.
type Files interface {
	Open(ctx context.Context, s store.RecordingSegment, f store.RecordingFormat, track store.ParticipantID) (io.ReadSeekCloser, error)
}

// Ledger makes ledger entries: billing.Ledger. Giving the id of an earlier entry again
// returns that entry.
type Ledger interface {
	TopUp(ctx context.Context, id store.EntryID, account store.AccountID, amount money.Amount,
		reason, author string) (store.LedgerEntry, error)
	Refund(ctx context.Context, id store.EntryID, account store.AccountID, amount money.Amount,
		reason, author string) (store.LedgerEntry, error)
	Adjust(ctx context.Context, id store.EntryID, account store.AccountID, amount money.Amount,
		reason, author string) (store.LedgerEntry, error)
}

// Leases recalls the credit that nodes have leased from accounts whose funds were reduced. lease.Keeper implements it.
type Leases interface {
	Recall(ctx context.Context, accounts ...store.AccountID)
}

// Losses settles the stays of a permanently lost node, and returns their number. billing.Losses implements it.
// The error is billing.ErrAlive if the node is alive.
type Losses interface {
	// Silent is the last run of a node, also with ErrAlive.
	Silent(ctx context.Context, node string) (store.NodeRun, error)
	Settle(ctx context.Context, node string) (int, error)
}

// Cluster is this node's view of the cluster, with the admin commands. The error for an unknown node or site
// is store.ErrNotFound.
type Cluster interface {
	Nodes() []v1.Node
	Sites() []v1.Site
	// Site queries all nodes about a site.
	Site(ctx context.Context, site string) (v1.SiteDetail, error)
	// Overview queries all nodes about all sites.
	Overview(ctx context.Context) []v1.SiteDetail
	// History queries all nodes for their load, starting at a minute counted from 1970.
	History(ctx context.Context, from int64) (map[v1.Place][]v1.LoadPoint, []v1.SilentNode)
	// Drain drains a node, or returns it to service.
	Drain(ctx context.Context, node string, draining bool) error
	// Remove removes a node permanently. It returns ErrNotNow if the node is alive, or its site cannot do without it.
	Remove(ctx context.Context, node store.Place) error
	// DrainSite drains all nodes of a site, or returns them to service.
	DrainSite(ctx context.Context, site string, d v1.SiteDraining) error
	// RotateKeys gives all live nodes new shared keys, and returns how many have them.
	// It returns ErrNotNow during another rotation, or without a cluster.
	RotateKeys(ctx context.Context) (nodes int, err error)
	// Trust returns the revocations and the age of the shared keys.
	Trust() v1.Trust
	// Revoke distributes revocation lists in PEM, and gives the remaining nodes new shared keys. It returns store.ErrInvalid
	// unless a CA of the cluster has signed them, and ErrNotNow if they revoke this node.
	Revoke(ctx context.Context, lists string) (v1.Revoked, error)
	// Force sets a site's mode: auto, up or down.
	Force(ctx context.Context, site, mode string) error
	// Supports is membership.View.Supports.
	Supports(membership.Feature) error
	// Older is membership.View.Older.
	Older() []gossip.Member
}

// Journal is this node's queue of records for the store, with its dead letters. Errors
// are store.ErrNotFound for an unknown dead letter, and store.ErrInvalid.
type Journal interface {
	PutTrailEntry(ctx context.Context, e store.TrailEntry) error
	Stats() journal.Stats
	DeadLetters(most int) ([]journal.DeadLetter, error)
	Requeue(ids []string, by string) (int, error)
	Discard(ids []string, why, by string) (int, error)
}

// Connections are those of the HTTP server.
type Connections interface {
	// Authenticated is called for each authenticated request.
	Authenticated(request context.Context)
	// KeepAlive reports whether the connection of a customer's request may stay open afterwards.
	KeepAlive(request context.Context, customer store.CustomerID) bool
}

// Nodes reports active conferences and their participants without the database. peers.Everywhere implements it.
type Nodes interface {
	Running(ctx context.Context, q conference.Query) ([]conference.Running, []peers.Silence)
	Origins(ctx context.Context, callers []store.ParticipantID) map[store.ParticipantID]member.Origin
}

// Focus gives commands to the conferences that a node hosts. The caller
// has checked that the conference may be commanded. The errors are those of package
// roster, or conference.ErrNoSuch where the conference is not (any longer) hosted.
type Focus interface {
	Do(ctx context.Context, k conference.Command) error
	// Speakers returns the active speakers.
	Speakers(ctx context.Context, id store.ConferenceID) ([]conference.Speaker, error)
}
