package backend

import (
	"context"
	"time"

	"github.com/conclave-voice/conclave/callflow/call/mediastats"
	"github.com/conclave-voice/conclave/callflow/dialplan"
	"github.com/conclave-voice/conclave/callflow/dialplan/routing"
	"github.com/conclave-voice/conclave/callflow/outbound"
	"github.com/conclave-voice/conclave/callflow/registrar"
	"github.com/conclave-voice/conclave/callflow/trunk"
	"github.com/conclave-voice/conclave/jambonz/control"
	"github.com/conclave-voice/conclave/office/presence"
	"github.com/conclave-voice/conclave/store"
	"github.com/conclave-voice/conclave/store/journal"
	"github.com/conclave-voice/conclave/store/losses"
	"github.com/conclave-voice/conclave/store/personal"
	"github.com/conclave-voice/conclave/store/revision"
)

// Rewinds are the spans of time whose commits the database has lost.
type Rewinds interface {
	Losses(ctx context.Context) (losses.Evidence, error)
	Acknowledge(ctx context.Context, at time.Time) (int64, error)
}

// Inviter places outbound calls. outbound.Dialer implements it.
type Inviter interface {
	Invite(ctx context.Context, in outbound.Invitation) (store.CallID, error)
	Connect(ctx context.Context, want outbound.Connection) (store.CallID, error)
	Explain(ctx context.Context, q outbound.Query) (dialplan.Target, error)
}

// TestCalls makes test calls from this node; a trunk.Tester.
type TestCalls interface {
	Call(ctx context.Context, ways []routing.Route, to trunk.Call) (trunk.TestReport, error)
}

// Coherence lets programs see their own writes in calls, and their calls in what they read. coherence.Coordinator has the contracts.
type Coherence interface {
	Watch() (announce func(context.Context))
	Collect(context.Context)
}

// PersonalStore is a sqlstore.PersonalData.
type PersonalStore interface {
	Erasure(ctx context.Context, s store.Scope, id personal.ErasureID) (personal.Erasure, error)
	ListErasures(ctx context.Context, s store.Scope, p store.Page) ([]personal.Erasure, error)
	Uses(ctx context.Context, s personal.Subject, limit int) ([]personal.Use, error)
	FeatureCodes(ctx context.Context, c store.CustomerID) ([]personal.Codes, error)
	Export(ctx context.Context, s personal.Subject, until time.Time, write func(kind string, record any) error) error
}

// GroupFinder is the store or its replica.
type GroupFinder interface {
	FindGroups(ctx context.Context, s store.Scope, key string) ([]store.Group, error)
}

// Switchboard gives access to the live calls of all nodes. jambonz implements it.
type Switchboard interface {
	Board() *control.Board
}

// Copy is the replica-aware view of the store: it reads the node's replica while the database is distant or unavailable.
type Copy interface {
	AccountFinder
	GroupFinder
	store.BrandReader
	store.PhoneBooks
	ListCarriers(ctx context.Context, p store.Page) ([]store.Carrier, error)
	ListCallRules(ctx context.Context) ([]store.CallRule, error)
	Customer(ctx context.Context, s store.Scope, id store.CustomerID) (store.Customer, error)
	SIPUser(ctx context.Context, realm, username string) (store.SIPUser, error)
	SIPUserByExtension(ctx context.Context, c store.CustomerID, extension string) (store.SIPUser, error)
	SIPUsersOf(ctx context.Context, s store.Scope, p store.Page) ([]store.SIPUser, error)
	SearchSIPUsers(ctx context.Context, s store.UserSearch) ([]store.SIPUser, error)
	ListRooms(ctx context.Context, s store.Scope, p store.Page) ([]store.Room, error)
	Room(ctx context.Context, s store.Scope, id store.RoomID) (store.Room, error)
	Application(ctx context.Context, s store.Scope, idOrName string) (store.Program, error)
}

type AccountFinder interface {
	Account(ctx context.Context, s store.Scope, id store.AccountID) (store.Account, error)
	AccountByName(ctx context.Context, s store.Scope, name string) (store.Account, error)
}

// Presence composes the presence of SIP users. presence.Service implements it.
type Presence interface {
	Of(customer store.CustomerID, user store.SIPUser) presence.Presence
}

// Media returns the current media quality of participants, omitting those without data.
type Media interface {
	Qualities(ctx context.Context, list []store.Participant) map[store.ParticipantID]mediastats.Quality
}

// Replay controls the replay after a restore. journal.Replay has the contracts.
type Replay interface {
	Status() journal.ReplayStatus
	Hold(ctx context.Context, by string) (unreached []string, err error)
	Release(ctx context.Context, leaveOut []revision.ID) (unreached []string, err error)
}

// Phones finds registered phones by user name. registrar.Service implements it.
type Phones interface {
	Phones(ctx context.Context, users []store.SIPUser) map[string][]registrar.Binding
}
