package link

import (
	"context"
	"maps"
	"slices"
	"sync"
	"time"

	"github.com/conclave-voice/conclave/internal/pacing"
)

// Links in use carry keep-alives, so both ends detect audio loss in either direction. A third node that reaches both then relays the
// audio.

const (
	// keepAliveInterval is the time between keep-alives, and inUse how long they continue after a link was last wanted.
	keepAliveInterval = 250 * time.Millisecond
	inUse             = 5 * time.Second
	// relayTime is how long a node relays audio after a request.
	relayTime = 5 * time.Second
)

// keepAliveID is the participant ID of keep-alives.
var keepAliveID ID

// relayedKeepAlive is the participant ID of keep-alives that a third node relays. The sender's name follows.
var relayedKeepAlive = ID{15: 1}

// relayTargets are the nodes to which a link's audio is relayed.
type relayTargets struct {
	mu    sync.Mutex
	until map[*Link]time.Duration
}

// keepAlive sends keep-alives until ctx is done.
func (h *Hub) keepAlive(ctx context.Context) {
	for range pacing.Ticks(ctx, pacing.Aligned(pacing.Real), keepAliveInterval) {
		h.mu.RLock()
		lines := slices.Collect(maps.Values(h.links))
		h.mu.RUnlock()
		for _, l := range lines {
			l.keepAlive(h.config.Now())
		}
	}
}

// keepAlive sends a keep-alive, which reports whether the other node was heard recently.
func (l *Link) keepAlive(now time.Duration) {
	if now-time.Duration(l.wanted.Load()) > inUse {
		return
	}
	heard := byte(0)
	if now-time.Duration(l.heard.Load()) < 4*keepAliveInterval {
		heard = 1
	}
	content := append(keepAliveID[:len(keepAliveID):len(keepAliveID)], heard)
	if now < time.Duration(l.probeUntil.Load()) {
		content = append(content, probing)
	}
	l.send(nil, [headerLength]byte{0: 2 << 6, 1: byte(narrow)}, content)
}

// probing is an optional last byte of a keep-alive. It asks the receiver to send keep-alives too.
const probing = 1

func (l *Link) receiveKeepAlive(content []byte, now time.Duration) {
	if content[0] == 1 {
		l.noteRestored(now)
		l.good.Store(int64(now))
		l.confirmedUntil.Store(int64(now + 2*keepAliveInterval))
	}
	if len(content) > 1 && content[1] == probing {
		l.Want()
	}
}

// Probe tests a link that no conference uses. Call it repeatedly: it reports whether datagrams pass both ways now.
func (l *Link) Probe() bool {
	now := l.hub.config.Now()
	l.Want()
	l.probeUntil.Store(int64(now + 4*keepAliveInterval))
	return now < time.Duration(l.confirmedUntil.Load())
}

func (h *Hub) receiveRelayedKeepAlive(node string, now time.Duration) {
	h.mu.RLock()
	defer h.mu.RUnlock()
	if l := h.links[node]; l != nil {
		l.noteRestored(now)
		l.relayed.Store(int64(now))
	}
}

// Want keeps the link alive for a while.
func (l *Link) Want() {
	now := int64(l.hub.config.Now())
	if now-l.wanted.Load() > int64(inUse) { // it was idle, so nothing can have arrived
		l.good.Store(now)
	}
	l.wanted.Store(now)
}

// Lost returns how long audio has been lost in either direction.
func (l *Link) Lost() time.Duration {
	return l.hub.config.Now() - time.Duration(l.good.Load())
}

// Down is Lost, except that a relayed link counts as working.
func (l *Link) Down() time.Duration {
	return min(l.Lost(), l.hub.config.Now()-time.Duration(l.relayed.Load()))
}

// Up returns how long ago a keep-alive has ended the link's last interruption.
func (l *Link) Up() time.Duration { return l.hub.config.Now() - time.Duration(l.restored.Load()) }

func (l *Link) noteRestored(now time.Duration) {
	if l.Down() > 4*keepAliveInterval {
		l.restored.Store(int64(now))
	}
}

// Detour requests that a third node relay the audio of l's node. Repeat it for as long as it is needed.
func (l *Link) Detour(by *Link) {
	l.detour.Store(by)
	l.hub.start(func(ctx context.Context) {
		if err := l.hub.config.RequestRelay(ctx, by.node, l.node); err != nil {
			l.hub.config.Logger.Debug("request to relay a media link failed", "node", by.node, "of", l.node, "error", err)
		}
	})
}

// Relay forwards the audio that this node receives from one node to another.
func (h *Hub) Relay(to, of string) error {
	there, err := h.link(to)
	if err != nil {
		return err
	}
	l, err := h.link(of)
	if err != nil {
		return err
	}
	l.relays.mu.Lock()
	defer l.relays.mu.Unlock()
	if l.relays.until == nil {
		l.relays.until = map[*Link]time.Duration{}
	}
	l.relays.until[there] = h.config.Now() + relayTime
	return nil
}

// relay forwards a datagram that came directly from the link's node.
func (l *Link) relay(header, content []byte, now time.Duration) {
	l.relays.mu.Lock()
	defer l.relays.mu.Unlock()
	for to, until := range l.relays.until {
		if now > until {
			delete(l.relays.until, to)
			continue
		}
		to.send(nil, [headerLength]byte(header), content)
	}
}
