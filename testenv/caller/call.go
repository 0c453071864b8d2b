package caller

import (
	"context"
	"fmt"
	"math/rand/v2"
	"net"
	"net/netip"
	"slices"
	"sync"
	"time"

	"github.com/emiago/sipgo/sip"
)

// Dial is a call to be made.
type Dial struct {
	To     netip.AddrPort // of the node's SIP, on the phone's transport
	Number string         // to dial
	From   string         // the calling number; empty: "caller"
	Keys   string         // pressed once answered, such as an access code and #
	Tone   int            // sent tone in Hz; 0: silence
	// Apart leaves the audio to other code: see [Call.Media]. Keys and Tone are then unused, and the Timeline has only events.
	Apart bool
	// VideoPort makes the call offer VP8 at a port that somebody else serves; 0: no video.
	VideoPort int
	// VideoFormats replace VP8. An answer has the first of them that was offered.
	VideoFormats []VideoFormat
	// Headers are added to the first INVITE, such as "Privacy: id".
	Headers []string
	// IgnoresCSeq accepts requests out of order, as some phones do.
	IgnoresCSeq bool

	User, Password string // for a node that asks for them (RFC 8760, RFC 7616)

	outbound bool // the line has registered by RFC 5626
}

// Call is one call of a phone.
type Call struct {
	phone *Phone
	dial  Dial
	slot  int // of a frame in which it speaks
	media *net.UDPConn
	ended chan struct{}

	mu sync.Mutex
	dialog
	ear       *ear
	voice     *Voice
	answered  time.Time // zero before the first 2xx
	remote    remote
	incoming  *incoming // nil if the phone has dialled
	transfer  chan int  // gets the final status of a transfer; nil before the first
	version   int       // of our session description
	direction string    // of our last description
	video     string    // likewise
	held      bool
	fax       bool         // our descriptions have T.38 in place of the audio
	hadVideo  bool         // so our descriptions keep its m= line
	inviting  bool         // a re-INVITE of ours is under way
	disowned  bool         // a request in the dialog came after its end, and got 481
	offered   bool         // the next ACK answers our offer
	cancelled *sip.Request // the first INVITE, if we have given it up
	acks      []acknowledgement
	kept      responses // answers to the node's last requests
	over      time.Time
	reason    string
}

// Call dials, and returns when the call has been answered. When ctx ends first, the
// INVITE is cancelled. A refusal is a [*Refused].
func (p *Phone) Call(ctx context.Context, d Dial) (*Call, error) {
	c, err := p.newCall(d)
	if err != nil {
		return nil, err
	}
	if err := p.add(c); err != nil {
		c.media.Close()
		return nil, err
	}
	if err := c.open(ctx); err != nil {
		c.finish(err.Error())
		return nil, err
	}
	if p.options.SessionRefresh > 0 {
		p.background(c.refreshSession)
	}
	return c, nil
}

func (p *Phone) newCall(d Dial) (*Call, error) {
	voice := NewVoice(steady(d.Tone))
	voice.Use(p.options.Codec)
	if err := voice.Press(d.Keys); err != nil {
		return nil, err
	}
	if d.From == "" {
		d.From = "caller"
	}
	media, err := p.openMedia()
	if err != nil {
		return nil, fmt.Errorf("open a socket for RTP at %v: %w", p.options.Address, err)
	}
	c := &Call{phone: p, dial: d, dialog: p.newDialog(d.From, d.Number, d.To), slot: rand.IntN(slots),
		media: media, ended: make(chan struct{}), ear: newEar(nil), voice: voice}
	if d.outbound { // RFC 5626 section 4.3
		c.contact.UriParams = append(c.contact.UriParams.Clone(), sip.HeaderKV{K: "ob"})
	}
	return c, nil
}

// ID is the Call-ID.
func (c *Call) ID() string { return c.id }

// Done is closed when the call has ended.
func (c *Call) Done() <-chan struct{} { return c.ended }

// Released begins the reason of a call that the node has ended. Behind a comma there is the
// header Reason, if its BYE had one.
const Released = "BYE"

// Answered is when the phone received or sent the 2xx to the first INVITE; zero before that.
func (c *Call) Answered() time.Time {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.answered
}

// NextHop is where the call's next request goes: the node's latest Contact, or the first proxy of the route set.
func (c *Call) NextHop() netip.AddrPort {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.next
}

// Over returns when the call ended, or zero while it is active.
func (c *Call) Over() time.Time {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.over
}

// Ended returns why the call ended, or false while it is active.
func (c *Call) Ended() (reason string, ended bool) {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.reason, !c.over.IsZero()
}

func (c *Call) hasEnded() bool {
	_, ended := c.Ended()
	return ended
}

func (c *Call) endedBefore(t time.Time) bool {
	c.mu.Lock()
	defer c.mu.Unlock()
	return !c.over.IsZero() && c.over.Before(t)
}

// Remote is where our audio goes.
func (c *Call) Remote() netip.AddrPort {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.remote.media
}

// Timeline returns the call's audio and events so far.
func (c *Call) Timeline() Timeline {
	c.mu.Lock()
	defer c.mu.Unlock()
	now := time.Now()
	if !c.over.IsZero() {
		now = c.over
	}
	return c.ear.timeline(now)
}

// Press queues DTMF digits.
func (c *Call) Press(keys string) error {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.voice.Press(keys)
}

// listenFor sets the tones that are listened for. The phone's lock is held.
func (c *Call) listenFor(tones []int) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.ear.tones = slices.Clone(tones)
}

// Mute has the caller send silence instead of its tone, or the tone again.
func (c *Call) Mute(on bool) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.voice.Mute(on)
}

// finish ends the call locally, without notifying the node. Only the first reason counts.
func (c *Call) finish(reason string) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.end(reason)
}

// end is finish with mu held.
func (c *Call) end(reason string) {
	if !c.over.IsZero() {
		return
	}
	c.over, c.reason = time.Now(), reason
	c.ear.event(c.over, "ended: "+reason)
	c.media.Close() // wakes listen
	close(c.ended)
}

// wanted reports whether we may send audio. mu is held.
func (c *Call) wanted() bool {
	return !c.answered.IsZero() && !c.held && !c.fax && c.over.IsZero() && c.remote.wantsAudio()
}

// Media returns the RTP socket, for code that handles the audio instead of the phone. It has kernel arrival timestamps, and the phone
// closes it when the call ends.
func (c *Call) Media() *net.UDPConn { return c.media }

// Wants returns the audio's destination, the payload type of telephone events, and whether the node wants audio now.
func (c *Call) Wants() (to netip.AddrPort, event uint8, now bool) {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.remote.media, c.remoteEvent(), c.wanted()
}

// Holds reports whether the call is active and held by [Call.Hold].
func (c *Call) Holds() bool {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.held && c.over.IsZero()
}

// speak sends one packet of audio, if it is wanted.
func (c *Call) speak() {
	c.mu.Lock()
	defer c.mu.Unlock()
	if !c.wanted() {
		return
	}
	packet := c.voice.Next(make([]byte, 0, 12+samples), c.remoteEvent())
	_, _ = c.media.WriteToUDPAddrPort(packet, c.remote.media) // lost audio is lost
}
