package leg

import (
	"context"
	"errors"
	"net/netip"
	"sync"
	"sync/atomic"
	"time"

	"github.com/hashicorp/go-hclog"
	"github.com/jonboulle/clockwork"

	"github.com/conclave-voice/conclave/internal/contain"
	"github.com/conclave-voice/conclave/media/codec"
	"github.com/conclave-voice/conclave/media/engine"
	"github.com/conclave-voice/conclave/media/offeranswer"
	"github.com/conclave-voice/conclave/media/session"
	"github.com/conclave-voice/conclave/media/sockets"
	"github.com/conclave-voice/conclave/sip/signaling"
)

// DialFunc places a call, and returns its dialog and the SDP of the answer.
type DialFunc = func(context.Context, signaling.DialRequest, signaling.DialogHandler) (*signaling.Dialog, []byte, error)

// Config has the dependencies of a node's legs.
type Config struct {
	Dial    DialFunc
	Restore func(context.Context, signaling.DialogState, signaling.DialogHandler) (*signaling.Dialog, error)
	// Terminate ends a call that was ringing at a lost node.
	Terminate func(context.Context, signaling.PendingInvite) error
	// Login returns the credentials for a carrier that challenges our requests in its call, as signaling.Authenticator. It may be nil.
	Login    func(challenger netip.AddrPort, user string) *signaling.Credentials
	Ports    *sockets.Ports
	Registry *codec.Registry
	Media    *engine.Engine
	// ClusterKeys returns the shared keys, with the current one first. It is nil outside a cluster.
	ClusterKeys func() [][]byte
	Clock       clockwork.Clock
	Logger      hclog.Logger
}

// Application owns a leg and receives its events. All calls except Agreed are serialized in the leg's turn.
type Application interface {
	// Pressed reports each DTMF digit once, however it was sent.
	Pressed(digit byte, how Method)
	// Played reports that the sounds with a tag have ended.
	Played(tag int)
	// Captured delivers the audio recorded since Capture.
	Captured(samples []int16, rate int)
	// Held reports that the endpoint has held or resumed the call.
	Held(held bool)
	// Ended reports that the dialog has ended, and when.
	Ended(end signaling.End, at time.Time)
	// Gone reports that the endpoint has given no sign of life for the time quiet.
	Gone(quiet time.Duration, why string)
	// AudioFailed is called after a panic in the leg's media path. The audio has stopped.
	AudioFailed()
	// Agreed reports that the negotiated media may have changed. The negotiating goroutine calls it at once.
	Agreed()

	// Ready returns the application's next pending task, or nil.
	Ready() func()
	// Due returns the time of the next Tick, or zero if the regular one each second is enough.
	Due() time.Time
	Tick()
	// Thawed reports the end of a stall that began at since.
	Thawed(since time.Time)
	// Broken is called after a panic in one of these methods. The application must end.
	Broken()
	// Over reports whether the application has ended.
	Over() bool

	// Log returns the call's logger.
	Log() hclog.Logger
}

// Peer describes the remote endpoint.
type Peer struct {
	// Host is the source of its signaling.
	session.Peer
	// Node is set for another node of the cluster, which is not behind a NAT and signals hold by other means.
	Node bool
	// Internal is set if it is another leg of this node.
	Internal bool
	// Codecs are offered first, if they are offered at all.
	Codecs offeranswer.Codecs
	// Local is the address that its signaling uses over UDP. If that is a service address, its media uses it too, on this port unless
	// that is 0.
	Local netip.AddrPort
}

// Leg is one SIP dialog with its media.
type Leg struct {
	turns
	// HangupCause is the Q.850 cause with which the endpoint has hung up, or 0. It is set before HungUp is true.
	HangupCause atomic.Uint32
	// Dialer is Config.Dial. The owner may wrap it before the leg dials.
	Dialer DialFunc

	config *Config
	app    Application
	media  *session.Session
	live   atomic.Pointer[session.Session] // media, once the endpoint is heard
	early  atomic.Pointer[EarlyMedia]      // see Early
	hungUp atomic.Bool

	sdp     negotiation
	dialogs dialogs

	// Owned by the goroutine that handles the leg's events.
	audio        audio
	presence     Presence
	referDecided <-chan struct{} // see DelayAccept
}

// dialogs holds a leg's current SIP dialog. A leg has several in turn if it is dialled again, or its browser reconnects.
type dialogs struct {
	mu       sync.Mutex
	current  *signaling.Dialog
	serial   int    // of the latest
	restored uint32 // attempts of a Takeover
}

// next returns the serial number for a new dialog, and the dialog that it replaces, if any.
func (d *dialogs) next() (serial int, previous *signaling.Dialog) {
	d.mu.Lock()
	defer d.mu.Unlock()
	d.serial++
	return d.serial, d.current
}

// New returns a leg for an application.
func New(c *Config, app Application) *Leg {
	l := &Leg{Dialer: c.Dial, config: c, app: app}
	l.turns.init(l)
	l.sdp.leg, l.audio.leg, l.presence.leg = l, l, l
	l.sdp.codecs.sdp, l.sdp.fax.sdp = &l.sdp, &l.sdp
	return l
}

// Open allocates the leg's RTP ports.
func (l *Leg) Open(p Peer) error {
	if !l.config.Ports.Service.Has(p.Local.Addr()) {
		p.Local = netip.AddrPort{}
	}
	media, err := session.OpenAt(l.config.Ports, l.config.Registry, p.Local)
	if err != nil {
		return err
	}
	l.media = media
	l.useService(p.Local.Addr())
	if p.Node {
		media.TrustSignalled()
	} else {
		media.Expect(p.Peer)
	}
	l.sdp.begin(p)
	if p.Internal {
		l.sdp.internal()
	}
	return nil
}

// Media returns the leg's RTP session, or nil before Open.
func (l *Leg) Media() *session.Session { return l.media }

// Live returns the RTP session once the endpoint is heard, and nil before. Any goroutine may call it.
func (l *Leg) Live() *session.Session { return l.live.Load() }

// HungUp reports whether the endpoint has hung up, even before the application is notified.
func (l *Leg) HungUp() bool { return l.hungUp.Load() }

// Dialog returns the leg's dialog, or nil if it has none yet.
func (l *Leg) Dialog() *signaling.Dialog {
	l.dialogs.mu.Lock()
	defer l.dialogs.mu.Unlock()
	return l.dialogs.current
}

func (l *Leg) setDialog(d *signaling.Dialog) {
	l.dialogs.mu.Lock()
	defer l.dialogs.mu.Unlock()
	l.dialogs.current = d
}

// byeTimeout bounds the wait for the response to a BYE.
const byeTimeout = 5 * time.Second

// handler receives the events of one dialog. Each has its own, so that the end of an earlier dialog is not mistaken for that of the
// current one.
type handler struct {
	*Leg
	serial int // of its dialog
}

var (
	_ signaling.DialogHandler = handler{}
	_ signaling.Explainer     = handler{}
	_ signaling.Authenticator = handler{}
	_ signaling.Messenger     = handler{}
)

func (h handler) Credentials(challenger netip.AddrPort, user string) *signaling.Credentials {
	if h.config.Login == nil {
		return nil
	}
	return h.config.Login(challenger, user)
}

// Message passes a MESSAGE on to an application that is a signaling.Messenger, outside its turn.
func (h handler) Message(ctx context.Context, r signaling.Request) (_ signaling.Response, taken bool) {
	if app, takes := h.app.(signaling.Messenger); takes {
		return app.Message(ctx, r)
	}
	return signaling.Response{}, false
}

// Ended handles the end of the dialog.
func (h handler) Ended(end signaling.End) {
	if at := h.config.Clock.Now(); h.current() {
		h.HangupCause.Store(uint32(end.Q850()))
		h.hungUp.Store(true)
		h.Do(func() {
			if h.current() {
				h.presence.sentBye = end.By == signaling.ByPeer && end.Cause == signaling.CauseBye
				h.app.Ended(end, at)
			}
		})
	}
}

// current reports whether the handler's dialog is the leg's latest.
func (h handler) current() bool {
	h.dialogs.mu.Lock()
	defer h.dialogs.mu.Unlock()
	return h.serial == h.dialogs.serial
}

// Hangup ends the call, whether or not the endpoint responds.
func (l *Leg) Hangup(status int, why string) { l.Disconnect(signaling.ReasonFor(status, 0, why)) }

// Disconnect is Hangup with any reason. It reports whether a BYE could not be sent, or got no response.
func (l *Leg) Disconnect(why signaling.Reason) (byeLost bool) {
	ctx, cancel := context.WithTimeout(context.Background(), byeTimeout)
	defer cancel()
	err := l.Dialog().Hangup(ctx, why)
	if err != nil {
		l.app.Log().Debug("sending BYE failed", "error", err)
	}
	return errors.Is(err, signaling.ErrTransport) || errors.Is(err, context.DeadlineExceeded)
}

// Stop ends all callbacks to the application.
func (l *Leg) Stop() { l.shut() }

// Close frees the leg's resources. The call must have ended, or never have been established.
func (l *Leg) Close() {
	l.Stop()
	l.presence.probes.Wait()
	l.sdp.fax.tick(false)
	if l.media != nil {
		_ = l.contain(l.media.Close)
	}
}

// contain runs f, and confines a panic to this leg.
func (l *Leg) contain(f func()) error {
	return contain.Do("call", l.config.Logger, func() error { f(); return nil })
}
