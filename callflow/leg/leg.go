package leg

import (
	"context"
	"net/netip"
	"sync"
	"sync/atomic"
	"time"

	"github.com/hashicorp/go-hclog"
	"github.com/jonboulle/clockwork"

	"github.com/conclave-voice/conclave/internal/contain"
	"github.com/conclave-voice/conclave/media/codec"
	"github.com/conclave-voice/conclave/media/engine"
	"github.com/conclave-voice/conclave/media/session"
	"github.com/conclave-voice/conclave/media/sockets"
	"github.com/conclave-voice/conclave/sip/signaling"
)

// Config is what legs need of their node.
type Config struct {
	Dial    func(context.Context, signaling.DialRequest, signaling.DialogHandler) (*signaling.Dialog, []byte, error)
	Restore func(context.Context, signaling.DialogState, signaling.DialogHandler) (*signaling.Dialog, error)
	// Terminate ends a call that was ringing at a lost node.
	Terminate func(context.Context, signaling.PendingInvite) error
	// Login returns the credentials for a carrier that challenges our requests in its call, as signaling.Authenticator. It may be nil.
	Login    func(challenger netip.AddrPort, user string) *signaling.Credentials
	Ports    *sockets.Ports
	Registry *codec.Registry
	Media    *engine.Engine
	// ClusterKeys are the secrets that all nodes have, the one in use first; nil: there is no cluster.
	ClusterKeys func() [][]byte
	Clock       clockwork.Clock
	Logger      hclog.Logger
}

// Application has a leg. All that happens to it is told in turn, but for Agreed.
type Application interface {
	// Pressed is a key, once, however the telephone has sent it.
	Pressed(digit byte, how Method)
	// Played: what was played with a tag has been heard.
	Played(tag int)
	// Captured is what the telephone has said since Capture.
	Captured(samples []int16, rate int)
	// Held: the telephone holds the call, or has resumed it.
	Held(held bool)
	// Ended: the dialog is over, since a moment.
	Ended(end signaling.End, at time.Time)
	// Gone: the telephone has given no sign of life for so long.
	Gone(quiet time.Duration, why string)
	// AudioFailed: the program has made a mistake with the leg's audio. Nothing is heard any more.
	AudioFailed()
	// Agreed: what was agreed on with the telephone may have changed. It is told at once, by the goroutine
	// that negotiates.
	Agreed()

	// Ready is what else there is to do now; nil: nothing.
	Ready() func()
	// Due is when Tick is to be called next. It is called once a second at least; the zero value: that will do.
	Due() time.Time
	Tick()
	// Thawed: the node has been stalled since a moment.
	Thawed(since time.Time)
	// Broken: the program has made a mistake in one of these methods. The application ends.
	Broken()
	// Over says whether the application has ended.
	Over() bool

	// Log says which call something is about.
	Log() hclog.Logger
}

// Peer is what is known of the telephone.
type Peer struct {
	// Host is where its signaling comes from.
	session.Peer
	// Node: it is another node of ours, which has no NAT before it, and tells by other means of a hold.
	Node bool
	// Internal is set if it is another leg of this node.
	Internal bool
	// Codec is offered first, if it is offered at all.
	Codec string
	// Local is the address that its signaling uses over UDP. If that is a service address, its media uses it too, on this port unless
	// that is 0.
	Local netip.AddrPort
}

// Leg is one telephone at the end of a call.
type Leg struct {
	turns
	// HangupCause is the Q.850 cause with which the endpoint has hung up, or 0. It is set before HungUp is true.
	HangupCause atomic.Uint32
	// Early is the media of an outbound leg before its answer.
	Early EarlyMedia

	config Config
	app    Application
	media  *session.Session
	live   atomic.Pointer[session.Session] // media, once the telephone is heard
	hungUp atomic.Bool

	sdp     negotiation
	dialogs dialogs

	// Owned by the goroutine that handles what happens.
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

// New makes a leg for an application.
func New(c Config, app Application) *Leg {
	l := &Leg{config: c, app: app}
	l.turns.init(l)
	l.sdp.leg, l.audio.leg, l.presence.leg, l.Early.leg = l, l, l, l
	return l
}

// Open takes ports for the leg's audio.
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
	if l.sdp.begin(p); p.Internal {
		l.sdp.internal()
	}
	return nil
}

// Media is the leg's audio; nil before Open.
func (l *Leg) Media() *session.Session { return l.media }

// Live is the leg's audio from when the telephone is heard on; nil before. Any goroutine may ask.
func (l *Leg) Live() *session.Session { return l.live.Load() }

// HungUp says whether the telephone has hung up, also if the application has not been told yet.
func (l *Leg) HungUp() bool { return l.hungUp.Load() }

// Dialog is the leg's dialog; nil: there is none yet.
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

// byeTime bounds how long a BYE is waited for.
const byeTime = 5 * time.Second

// handler is told of one dialog. Each call has its own, so that none takes the end of the one before for
// its own.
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

// Ended: the dialog is over.
func (h handler) Ended(end signaling.End) {
	if at := h.config.Clock.Now(); h.current() {
		h.HangupCause.Store(uint32(end.Q850()))
		h.hungUp.Store(true)
		h.Do(func() {
			if h.current() {
				h.app.Ended(end, at)
			}
		})
	}
}

// current says whether the telephone has not been called again since.
func (h handler) current() bool {
	h.dialogs.mu.Lock()
	defer h.dialogs.mu.Unlock()
	return h.serial == h.dialogs.serial
}

// Hangup ends the call. Whether the telephone answers is nobody's business: it is over.
func (l *Leg) Hangup(status int, why string) { l.Disconnect(signaling.ReasonFor(status, 0, why)) }

// Disconnect is Hangup with any reason.
func (l *Leg) Disconnect(why signaling.Reason) {
	ctx, cancel := context.WithTimeout(context.Background(), byeTime)
	defer cancel()
	if err := l.Dialog().Hangup(ctx, why); err != nil {
		l.app.Log().Debug("sending BYE failed", "error", err)
	}
}

// Stop has the application told nothing any more.
func (l *Leg) Stop() { l.shut() }

// Close gives back what the leg holds. The call must have ended, or never have come about.
func (l *Leg) Close() {
	l.Stop()
	l.presence.probes.Wait()
	if l.media != nil {
		_ = l.contain(l.media.Close)
	}
}

// contain has a panic in what f does for the leg end no other.
func (l *Leg) contain(f func()) error {
	return contain.Do("call", l.config.Logger, func() error { f(); return nil })
}
