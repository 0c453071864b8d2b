package callflow

import (
	"context"
	"fmt"
	"net/netip"
	"time"

	"github.com/hashicorp/go-hclog"
	"github.com/jonboulle/clockwork"

	"github.com/conclave-voice/conclave/billing"
	"github.com/conclave-voice/conclave/callflow/browser/chatfiles"
	"github.com/conclave-voice/conclave/callflow/browser/turn"
	"github.com/conclave-voice/conclave/callflow/browser/weblink"
	"github.com/conclave-voice/conclave/callflow/call"
	"github.com/conclave-voice/conclave/callflow/captions"
	"github.com/conclave-voice/conclave/callflow/concurrency"
	"github.com/conclave-voice/conclave/callflow/directory"
	"github.com/conclave-voice/conclave/callflow/focus"
	"github.com/conclave-voice/conclave/callflow/ims"
	"github.com/conclave-voice/conclave/callflow/intake"
	"github.com/conclave-voice/conclave/callflow/leg"
	"github.com/conclave-voice/conclave/callflow/member"
	"github.com/conclave-voice/conclave/callflow/outbound"
	"github.com/conclave-voice/conclave/callflow/outbound/earlymedia"
	"github.com/conclave-voice/conclave/callflow/peermedia"
	"github.com/conclave-voice/conclave/callflow/registrar"
	"github.com/conclave-voice/conclave/callflow/transfer"
	"github.com/conclave-voice/conclave/callflow/trunk"
	"github.com/conclave-voice/conclave/conference"
	"github.com/conclave-voice/conclave/internal/telephone"
	"github.com/conclave-voice/conclave/media/link"
	"github.com/conclave-voice/conclave/media/prompt"
	"github.com/conclave-voice/conclave/media/video/phone"
	"github.com/conclave-voice/conclave/media/video/webrtc"
	"github.com/conclave-voice/conclave/sip/screening"
	"github.com/conclave-voice/conclave/store"
)

// DefaultRingTime exceeds the three minutes that a proxy must wait (RFC 3261 section 16.6).
const DefaultRingTime = 5 * time.Minute

// CheckTimeouts refuses a Config.MediaTimeout or a Config.RingTime that is out of range.
func CheckTimeouts(media, ring time.Duration) error {
	switch {
	case media < 0:
		return fmt.Errorf("--media-timeout %v: it may not be below 0", media)
	case ring < 30*time.Second || ring > 15*time.Minute:
		return fmt.Errorf("--max-ring-time %v: write 30s to 15m", ring)
	}
	return nil
}

// Config is what an Engine depends on.
type Config struct {
	Place       store.Place
	Incarnation int64
	Clock       clockwork.Clock
	Logger      hclog.Logger

	Catalogue directory.Catalogue
	Billing   *billing.Service
	Locator   Locator
	Host      *conference.Host
	Prompts   *prompt.Library
	Trunks    outbound.Trunks
	Carriers  *trunk.CarrierHealth
	// Legs is for SIP and RTP. New fills in its Clock and Logger.
	Legs    leg.Config
	Tracing call.Tracing
	// TURN are the servers for browsers that cannot send UDP, or nil.
	TURN *turn.Servers
	// BrowserVideo is browser.Config.Video.
	BrowserVideo func() *webrtc.Server
	// PhoneVideo is phonevideo.Service.Pool.
	PhoneVideo func() *phone.Pool
	// Captions may be nil if no conference has any.
	Captions *captions.Service
	// ChatFiles needs its limits, its directory and its peers. The zero value turns files off.
	ChatFiles chatfiles.Config

	Admission Admission
	Cluster   Cluster

	// MediaTimeout releases a call whose RTP has stopped for this long without hold.
	MediaTimeout time.Duration
	// RingTime is how long a caller may wait for the other party's answer; 0 means DefaultRingTime.
	RingTime time.Duration
	// StoreTimeout is the timeout of one database query, after which the replica answers.
	StoreTimeout time.Duration
}

// Admission configures the screening of requests.
type Admission struct {
	Realm        string // of digest authentication
	Challenger   *screening.Challenger
	Guard        *screening.Guard
	Applications Applications
	// Logins spares REGISTER the queries of the Catalogue. It may be nil.
	Logins directory.Logins
	// LinkKeys verify the links to rooms.
	LinkKeys weblink.Keys
	// Country is used for numbers without a country code. It may be the zero value.
	Country telephone.Country
	// Own reports whether an address is one of this machine's. It may be nil.
	Own func(netip.Addr) bool
	// IMSPeers may have their calls served for a user, if a call rule trusts them too.
	IMSPeers ims.Peers
	// MaxCalls limits the calls in any state; 0 means no limit.
	MaxCalls int
	// Intake makes new calls wait, or refuses them, under overload. It may be nil.
	Intake *intake.Queue
	// Refuses returns why the node takes no new calls, or "". Callers from other nodes are exempt. It may be nil.
	Refuses func() (reason string)
}

// Cluster connects an Engine to other nodes. It is the zero value outside a cluster.
type Cluster struct {
	Foci         Foci
	InviteTokens focus.InviteTokens
	Registrars   Registrars
	Replication  call.Replication
	Links        *link.Hub // the media links, for early media and faxes
	// StandbySockets are as in browser.Config.
	StandbySockets []string
	// SignalsSupported is as in browser.Config.
	SignalsSupported func() bool
	// HangupsSupported is as in member.Config.
	HangupsSupported func() bool
	// EncryptsTo reports whether calls to a node use TLS and SRTP.
	EncryptsTo func(store.Place) bool
	// FocusTimeout returns how long a focus at a site may be silent before it counts as lost. The default is 1.5 s.
	FocusTimeout func(site string) time.Duration
	// Watch returns a test for whether another node has fallen silent since now, or has stopped or restarted.
	Watch func(store.Place) func() (silent, gone bool)
	// Silent reports whether no node of a site answers.
	Silent call.SilentSites
}

// Applications has the customer applications.
type Applications interface {
	Application(ctx context.Context, s store.Scope, idOrName string) (store.Program, error)
	OldestApplication(ctx context.Context, account store.AccountID) (store.Program, error)
	// PhonesApplication returns the application that takes the calls of an account's SIP users to other numbers.
	PhonesApplication(ctx context.Context, account store.AccountID) (store.Program, error)
}

// Locator knows where the conferences of rooms run.
type Locator interface {
	member.Locator
	focus.Locator
}

// Foci makes the RPCs about callers and conferences.
type Foci interface {
	member.Foci
	peermedia.Peers
	focus.Peers
	outbound.Sites
	transfer.Peers
	earlymedia.Peers
	concurrency.Peers
}

// Registrars makes the RPCs about registered phones.
type Registrars interface {
	registrar.Sites
	outbound.Ringers
}
