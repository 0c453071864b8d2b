package signaling

import (
	"crypto/rand"
	"maps"
	"strings"
	"sync"
	"time"

	"github.com/emiago/sipgo/sip"
)

const (
	// keepAliveInterval is below the 30 s after which Linux and many routers forget a UDP flow.
	keepAliveInterval = 20 * time.Second
	// keepAliveMark begins the Call-ID of a keep-alive.
	keepAliveMark = "keepalive-"
)

// KeepAlive keeps the NAT of a UDP peer open for our requests, such as a BYE or the re-INVITE of a failover. A peer that is not registered
// here may send no SIP for the whole call. A firewall does not show in the peer's messages, so the caller says whether to assume one.
// Call it about once a second.
//
// The keep-alive is an OPTIONS, because a NAT may count only the peer's own packets (RFC 4787 section 4.3). It is outside the dialog,
// whose CSeq would otherwise need a checkpoint. Nobody waits for the response.
func (d *Dialog) KeepAlive(assumeFirewall bool) {
	e := d.endpoint
	d.mu.Lock()
	f, isUDP := d.flow.(*udpFlow)
	needed := isUDP && (assumeFirewall || f.source.nat) && d.early == nil
	target, viaProxy := d.state.RemoteTarget, len(d.state.RouteSet) > 0
	d.mu.Unlock()
	if !needed || !e.keepAlives.due(nameOf(f), e.config.Clock.Now()) {
		return
	}
	if viaProxy {
		target = "sip:" + f.to.String()
	}
	us, id := e.transport.contactAddr(f).String(), rand.Text()
	_ = f.write([]byte("OPTIONS " + target + " SIP/2.0\r\n" + // a failure shows at the next request
		"Via: SIP/2.0/UDP " + us + ";rport;branch=" + sip.RFC3261BranchMagicCookie + id + "\r\n" +
		"Max-Forwards: 70\r\nFrom: <sip:keepalive@" + us + ">;tag=" + id + "\r\nTo: <" + target + ">\r\n" +
		"Call-ID: " + keepAliveMark + id + "\r\nCSeq: 1 OPTIONS\r\nContent-Length: 0\r\n\r\n"))
}

func answersKeepAlive(response *message) bool {
	return strings.HasPrefix(response.get("call-id"), keepAliveMark)
}

// keepAlives paces keep-alives by flow, so that a trunk gets one for all its calls.
type keepAlives struct {
	mu    sync.Mutex
	last  map[Flow]time.Time // at most the flows that had a dialog in the last three intervals
	swept time.Time
}

// due reports whether to send a keep-alive now. A flow that is new here has just had a message.
func (k *keepAlives) due(f Flow, now time.Time) bool {
	k.mu.Lock()
	defer k.mu.Unlock()
	if k.last == nil {
		k.last = map[Flow]time.Time{}
	}
	last, known := k.last[f]
	due := known && now.Sub(last) >= keepAliveInterval
	if due || !known {
		k.last[f] = now
	}
	if now.Sub(k.swept) >= keepAliveInterval {
		k.swept = now
		maps.DeleteFunc(k.last, func(_ Flow, at time.Time) bool { return now.Sub(at) > 2*keepAliveInterval })
	}
	return due
}
