package pagevideo

import (
	"context"
	"encoding/json"
	"strings"
	"sync/atomic"
	"time"

	"golang.org/x/time/rate"

	"github.com/conclave-voice/conclave/callflow/call"
	"github.com/conclave-voice/conclave/callflow/member"
	"github.com/conclave-voice/conclave/media/video"
	"github.com/conclave-voice/conclave/media/video/selection"
	"github.com/conclave-voice/conclave/media/video/sfu"
	"github.com/conclave-voice/conclave/media/video/webrtc"
	"github.com/conclave-voice/conclave/sip/signaling"
)

const (
	requestPrefix = `{"video":`
	updateType    = "application/conclave-video+json"
	// retryInterval is the wait after an update has failed.
	retryInterval = 200 * time.Millisecond
	// Each offer costs a DTLS handshake. A page that exceeds this gets no answer, and tries again.
	offerInterval, offerBurst = 3 * time.Second, 3
	// maxOnPage bounds the sources that a page names as shown.
	maxOnPage = 16
)

// request is the page's state.
type request struct {
	Serial  int                         `json:"serial"` // of its peer connection; 0 before the first
	Offer   string                      `json:"offer"`  // only until it has the answer
	Publish [video.Kinds][]sfu.Encoding `json:"publish"`
	View    selection.View              `json:"view"`
}

// update is the node's state.
type update struct {
	Available bool   `json:"available"` // the room and the node have video
	Serial    int    `json:"serial"`
	Answer    string `json:"answer,omitempty"` // only until the page has got it
	sfu.Status
}

// part is the call.Part of a page's video.
type part struct {
	call.NopPart
	call   *call.Call
	server func() *webrtc.Server
	waits  func() bool
	offers *rate.Limiter

	conn   *webrtc.Conn // nil before the first offer
	serial int
	answer string
	joined bool // the member has conn

	listens   bool // the page has sent a request
	available bool
	changed   atomic.Bool
	sendingIn *signaling.Dialog // an update that waits in a lost dialog must not hold up the next
	retryAt   time.Time
}

// Attach adds video to a call from the meeting page. server returns nil while the node has no video. While waits returns true,
// the page may connect, but neither sees nor is seen.
func Attach(c *call.Call, server func() *webrtc.Server, waits func() bool) {
	c.Attach(&part{call: c, server: server, waits: waits, offers: rate.NewLimiter(rate.Every(offerInterval), offerBurst)})
	member.Of(c).Options.Video = true
}

func (p *part) Handle(e call.Event) bool {
	switch e := e.(type) {
	case call.Info:
		if !strings.HasPrefix(e.Body, requestPrefix) {
			return false
		}
		p.request(e.Body)
		return true
	case member.Joined:
		p.checkAvailability()
	case call.Tick:
		p.checkAvailability()
		p.join()
		if !e.Now.Before(p.retryAt) {
			p.retryAt = time.Time{}
		}
	case call.Closing:
		if p.conn != nil {
			p.conn.Close()
		}
	}
	return false
}

func (p *part) checkAvailability() {
	if !p.available && member.Of(p.call).Policy().Video && p.server() != nil {
		p.available = true
		p.changed.Store(true)
	}
}

func (p *part) request(body string) {
	var envelope struct{ Video request }
	if err := json.Unmarshal([]byte(body), &envelope); err != nil {
		p.call.Log().Debug("malformed video request", "error", err)
		return
	}
	r := envelope.Video
	p.listens = true
	p.checkAvailability()
	if r.Serial == 0 {
		p.changed.Store(true)
	}
	if r.Offer != "" && r.Serial != p.serial && p.available && p.call.Active() && p.offers.AllowN(p.call.Now(), 1) {
		p.connect(r)
	}
	if p.conn != nil && r.Serial == p.serial {
		for kind := range video.Kinds {
			p.conn.Peer.Publish(kind, r.Publish[kind])
		}
		r.View.Page = r.View.Page[:min(len(r.View.Page), maxOnPage)]
		p.conn.Peer.SetView(r.View)
	}
}

func (p *part) connect(r request) {
	c, server := p.call, p.server()
	if server == nil {
		return
	}
	conn, answer, err := server.Accept(webrtc.Browser{Offer: r.Offer, Host: c.Peer().Host, Local: c.Leg.Media().Addr().Addr(), Changed: p.notify})
	if err != nil {
		c.Step("video", call.Failed, err.Error())
		return
	}
	if p.conn == nil {
		c.Step("video", call.OK, "WebRTC")
	} else {
		p.conn.Close()
	}
	p.conn, p.serial, p.answer, p.joined = conn, r.Serial, answer, false
	p.changed.Store(true)
	p.join()
}

func (p *part) join() {
	if p.conn != nil && !p.joined && !p.waits() {
		p.joined = true
		member.Of(p.call).SetVideo(p.conn.Peer)
	}
}

// notify may be called by any goroutine.
func (p *part) notify() {
	p.changed.Store(true)
	p.call.Wake()
}

func (p *part) Due() time.Time { return p.retryAt }

func (p *part) Ready() func() {
	if !p.listens || !p.changed.Load() || p.sendingIn == p.call.Leg.Dialog() || !p.retryAt.IsZero() || !p.call.Active() {
		return nil
	}
	return p.send
}

// send sends the page an update. It does not wait.
func (p *part) send() {
	p.changed.Store(false)
	c, dialog, u := p.call, p.call.Leg.Dialog(), update{Available: p.available, Serial: p.serial, Answer: p.answer}
	if p.conn != nil {
		u.Status = p.conn.Peer.Status()
	}
	body, _ := json.Marshal(u) // cannot fail for these types
	p.sendingIn = dialog
	c.Node.Tasks.Notify(func(ctx context.Context) {
		err := dialog.Inform(ctx, updateType, body)
		c.Do(func() {
			if p.sendingIn != dialog {
				return
			}
			p.sendingIn = nil
			if err != nil {
				p.retryAt = c.Now().Add(retryInterval)
				p.changed.Store(true)
			} else if p.serial == u.Serial {
				p.answer = ""
			}
		})
	})
}
