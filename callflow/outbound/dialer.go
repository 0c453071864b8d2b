package outbound

import (
	"context"
	"math"
	"time"

	"github.com/conclave-voice/conclave/callflow/call"
	"github.com/conclave-voice/conclave/callflow/dialplan/routing"
	"github.com/conclave-voice/conclave/callflow/directory"
	"github.com/conclave-voice/conclave/callflow/focus"
	"github.com/conclave-voice/conclave/callflow/outbound/earlymedia"
	"github.com/conclave-voice/conclave/callflow/outbound/gate"
	"github.com/conclave-voice/conclave/callflow/pbx"
	"github.com/conclave-voice/conclave/callflow/registrar"
	"github.com/conclave-voice/conclave/callflow/registrar/push"
	"github.com/conclave-voice/conclave/callflow/trunk"
	"github.com/conclave-voice/conclave/callflow/video/phonevideo"
	"github.com/conclave-voice/conclave/conference"
	"github.com/conclave-voice/conclave/internal/quota"
	"github.com/conclave-voice/conclave/replication/activity"
	"github.com/conclave-voice/conclave/sip/signaling"
	"github.com/conclave-voice/conclave/store"
)

const (
	// RingTimeout is how long a phone rings, unless a caller waits for it.
	RingTimeout = 45 * time.Second
	// JoinTimeout is how long a phone that has answered may take to reach the caller.
	JoinTimeout = 10 * time.Second
	// rpcTimeout bounds an RPC about a call that another node makes.
	rpcTimeout = 3 * time.Second
	// MaxSIPCalls is the limit of Dialer.SIPCalls for one account at one node. The account's limit of concurrent calls is small, against
	// toll fraud, and does not count the free calls that a running call dials: a call centre dials its agents by the hundred.
	MaxSIPCalls = 1000
)

// Trunks is the route table; a trunk.Book.
type Trunks interface {
	// Routes returns the routes for a number, in the order in which to try them.
	Routes(ctx context.Context, number string) ([]routing.Route, error)
	ShortRoutes(context.Context, routing.Short) ([]routing.Route, error)
	// NumberOf returns an access number of a customer, or "", and whether that is forwarded to a contact.
	NumberOf(_ context.Context, _ store.CustomerID, contact string) (number string, forwarded bool, _ error)
	// Shown returns the caller ID of a room's calls, or "".
	Shown(ctx context.Context, r store.Room, a store.Account) (string, error)
	// IsCarrier reports whether a SIP URI leads to a carrier.
	IsCarrier(ctx context.Context, to signaling.Contact) (bool, error)
}

// Applications has the customer applications that take the calls of an account's phones.
type Applications interface {
	PhonesApplication(ctx context.Context, account store.AccountID) (store.Program, error)
}

// Config is what a Dialer depends on. Sites and the fields after it are nil outside a cluster.
type Config struct {
	Directory    directory.Directory
	Registrar    *registrar.Service
	PBXs         *pbx.Service
	Focus        *focus.Service
	Trunks       Trunks
	Carriers     *trunk.CarrierHealth
	EarlyMedia   earlymedia.Service
	Inside       Inside
	Applications Applications
	// Service is as in dialplan.Facts.
	Service func(code string) (store.Application, bool)
	// Prepare gives a new call its room and its application.
	Prepare func(*call.Call, *Invitation) error

	Sites   Sites
	Ringers Ringers
	// Watch returns a test for whether another node has fallen silent since now, or has stopped or restarted.
	Watch func(store.Place) func() (silent, gone bool)
	// Silent reports whether no node of a site answers.
	Silent call.SilentSites
	// Video is offered to the phones of a user whose caller has offered it.
	Video phonevideo.Service
}

// Dialer makes the outbound calls of a node. Any goroutine may use it.
type Dialer struct {
	// Gate authorizes the dialer's calls, and referrals.
	Gate gate.Gate
	// Forwarding and SpeedDials have the settings of SIP users. They may be nil, like Groups, if no customer has a group. Set them before
	// the first call.
	Forwarding Forwarding
	SpeedDials SpeedDials
	Groups     Groups
	// Waker wakes mobile apps. It may be nil too.
	Waker *push.Waker

	node     *call.Node
	config   Config
	forks    forks
	ringing  ringingCalls
	agents   ringingAgents
	rerouted reroutedCalls
	watches  watches
	// SIPCalls counts each account's calls to SIP users, and its applications' calls to SIP URIs.
	SIPCalls *quota.Pool[store.AccountID]
}

// New returns the dialer of a node.
func New(node *call.Node, c Config) *Dialer {
	d := &Dialer{Gate: gate.Gate{Billing: node.Billing}, node: node, config: c, SIPCalls: quota.NewPool[store.AccountID](math.MaxInt, MaxSIPCalls)}
	d.forks.byCall, d.ringing.cancels = map[store.CallID]*fork{}, map[store.CallID]context.CancelCauseFunc{}
	d.ringing.unknown = map[store.CallID]earlyCancellation{}
	d.rerouted.calls, d.agents.offers = map[store.CallID]reroutedCall{}, map[activity.Party]agentOffer{}
	return d
}

// OwnNumber returns a typed number as a caller ID if it is an access number of the customer, and "" otherwise.
func (d *Dialer) OwnNumber(ctx context.Context, typed string, of store.CustomerID) string {
	if typed == "" {
		return ""
	}
	number, err := d.node.Billing.AuthorizeNumber(ctx, d.node.Country.Read(typed))
	if err == nil && number.CustomerID == "" && number.RoomID != "" { // it belongs to the customer of its room
		var room store.Room
		room, err = d.config.Directory.Room(ctx, store.Scope{}, number.RoomID)
		number.CustomerID = room.CustomerID
	}
	if err != nil || number.CustomerID != of {
		return ""
	}
	return number.Number
}

// Participant returns the record of an outbound call's stay before it rings.
func (d *Dialer) Participant(room conference.Spec, id store.CallID, role store.Role, from, to string) store.Participant {
	return store.Participant{
		ID: store.NewParticipantID(), RoomID: room.ID, CustomerID: room.CustomerID, AccountID: room.AccountID, CallID: id, Role: role,
		Caller: to, Called: from, Ingress: d.node.Place, Focus: d.node.Place, Incarnation: d.node.Incarnation,
		JoinedAt: d.node.Clock.Now().Add(RingTimeout),
	}
}

// Restore returns the saved invitation of a call that fails over, or nil for an inbound call.
func (d *Dialer) Restore(c *call.Call, cp *call.Checkpoint) (*Invitation, error) {
	var saved Saved
	err := cp.Decode(&saved)
	if err == nil && saved.Invited != nil {
		a := d.attach(c, saved.Invited)
		if saved.Mobile != nil {
			a.setMobile(*saved.Mobile)
		}
	}
	return saved.Invited, err
}

// CauseOf returns the release cause of a call that was not answered.
func CauseOf(outcome trunk.Outcome) store.ReleaseCause { return causes[outcome] }

var causes = map[trunk.Outcome]store.ReleaseCause{
	trunk.Busy: store.CauseBusy, trunk.NoAnswer: store.CauseNoAnswer, trunk.Declined: store.CauseDeclined,
	trunk.NoNumber: store.CauseNoNumber, trunk.Failed: store.CauseError,
}
