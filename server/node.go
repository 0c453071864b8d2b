package server

import (
	"io"
	"net/netip"
	"sync/atomic"

	"github.com/hashicorp/go-hclog"
	"github.com/jonboulle/clockwork"

	"github.com/conclave-voice/conclave/api/clusterstatus"
	"github.com/conclave-voice/conclave/callflow"
	"github.com/conclave-voice/conclave/callflow/app/callback"
	"github.com/conclave-voice/conclave/callflow/browser/weblink"
	"github.com/conclave-voice/conclave/callflow/intake"
	"github.com/conclave-voice/conclave/callflow/registrar"
	"github.com/conclave-voice/conclave/callflow/trunk"
	"github.com/conclave-voice/conclave/conference"
	"github.com/conclave-voice/conclave/jambonz"
	"github.com/conclave-voice/conclave/media/addresses"
	"github.com/conclave-voice/conclave/media/prompt"
	"github.com/conclave-voice/conclave/server/audio"
	"github.com/conclave-voice/conclave/server/callfailover"
	"github.com/conclave-voice/conclave/server/charging"
	"github.com/conclave-voice/conclave/server/clustering"
	"github.com/conclave-voice/conclave/server/integrations"
	"github.com/conclave-voice/conclave/server/listeners"
	"github.com/conclave-voice/conclave/server/observers"
	"github.com/conclave-voice/conclave/server/office"
	"github.com/conclave-voice/conclave/server/recordings"
	"github.com/conclave-voice/conclave/server/speech"
	"github.com/conclave-voice/conclave/server/storage"
	"github.com/conclave-voice/conclave/sip/capture/ondemand"
	"github.com/conclave-voice/conclave/sip/screening"
	"github.com/conclave-voice/conclave/sip/signaling"
	"github.com/conclave-voice/conclave/store"
)

// lockFile is in the data directory.
const lockFile = "lock"

// Node is everything that runs. Make one with New; call Run.
type Node struct {
	config  Config
	checked settings
	clock   clockwork.Clock
	logger  hclog.Logger
	run     store.NodeRun
	closers []io.Closer // in the order of their opening

	// The units.
	storage      *storage.System
	integrations *integrations.System
	observers    observers.System
	captures     *ondemand.Coordinator
	charging     *charging.System
	audio        *audio.System
	recordings   *recordings.System
	stt          *speech.System
	office       *office.System
	web          *listeners.System
	cluster      *clustering.Cluster  // nil for a single node
	moving       *callfailover.System // likewise

	// The call core and its applications.
	locator        locator
	host           *conference.Host
	prompts        *prompt.Library
	guard          *screening.Guard
	intake         *intake.Queue
	calls          *callflow.Engine
	callbacks      *callback.Application
	control        *jambonz.Application
	tests          *trunk.Tester
	trunks         *trunk.RouteTable
	carrierTracker *trunk.CarrierHealth
	bindings       *registrar.File
	links          weblink.Keys

	sip        *signaling.Endpoint
	testCallee *signaling.Endpoint // of conclave dev, or nil
	service    addresses.Service
	carriers   []netip.Prefix // trusted when the ports were bound
	own        ownAddresses

	releasesChecked bool // another node has answered checkReleases
	history         clusterstatus.History
	symptoms        clusterstatus.Symptoms
	ready, joined   atomic.Bool
	draining        atomic.Pointer[clustering.Drain]
	stuck           atomic.Pointer[string] // the unresponsive parts; nil or empty: none

	ownsProcess bool // set by TakeProcessors
}
