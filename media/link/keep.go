package link

import (
	"context"
	"sync"
	"time"
)

// Lines that are in use are kept alive by datagrams without a voice. So both ends know when voices get lost, one way or both. Then
// a third node, which hears both, passes them on.

const (
	// keepTime is how often a line is kept alive, and inUse for how long after it was last wanted.
	keepTime = 250 * time.Millisecond
	inUse    = 5 * time.Second
	// passTime is for how long a node passes voices on that was asked to.
	passTime = 5 * time.Second
)

// nobody is the participant of datagrams that keep a line alive.
var nobody ID

// relayedKeepAlive is the participant of datagrams that pass a keep-alive on through a detour. The name of its sender follows.
var relayedKeepAlive = ID{15: 1}

// passing are the nodes that voices of a line are passed on to.
type passing struct {
	mu    sync.Mutex
	until map[*Line]time.Duration
}

// keep keeps lines alive until ctx is done.
func (h *Hub) keep(ctx context.Context) {
	tick := time.NewTicker(keepTime)
	defer tick.Stop()
	for {
		select {
		case <-ctx.Done():
			return
		case <-tick.C:
			h.mu.RLock()
			lines := make([]*Line, 0, len(h.lines))
			for _, l := range h.lines {
				lines = append(lines, l)
			}
			h.mu.RUnlock()
			for _, l := range lines {
				l.keep(h.config.Now())
			}
		}
	}
}

// keep sends a sign of life, which says whether any of the other node has come.
func (l *Line) keep(now time.Duration) {
	if now-time.Duration(l.wanted.Load()) > inUse {
		return
	}
	heard := byte(0)
	if now-time.Duration(l.heard.Load()) < 4*keepTime {
		heard = 1
	}
	content := append(nobody[:len(nobody):len(nobody)], heard)
	if now < time.Duration(l.probeUntil.Load()) {
		content = append(content, probing)
	}
	l.send(nil, [headerLength]byte{0: 2 << 6, 1: byte(narrow)}, content)
}

// probing is an optional last byte of a keep-alive. It asks the receiver to keep the line alive too.
const probing = 1

// kept takes a sign of life.
func (l *Line) kept(content []byte, now time.Duration) {
	if content[0] == 1 {
		l.good.Store(int64(now))
		l.confirmedUntil.Store(int64(now + 2*keepTime))
	}
	if len(content) > 1 && content[1] == probing {
		l.Want()
	}
}

// Probe tests a line that no conference uses. Call it repeatedly: it reports whether datagrams pass both ways now.
func (l *Line) Probe() bool {
	now := l.hub.config.Now()
	l.Want()
	l.probeUntil.Store(int64(now + 4*keepTime))
	return now < time.Duration(l.confirmedUntil.Load())
}

func (h *Hub) keptByDetour(node string, now time.Duration) {
	h.mu.RLock()
	defer h.mu.RUnlock()
	if l := h.lines[node]; l != nil {
		l.relayed.Store(int64(now))
	}
}

// Want has the line kept alive for a while.
func (l *Line) Want() {
	now := int64(l.hub.config.Now())
	if now-l.wanted.Load() > int64(inUse) { // it has not been kept: nothing can have come
		l.good.Store(now)
	}
	l.wanted.Store(now)
}

// Lost is for how long voices have got lost, one way or both.
func (l *Line) Lost() time.Duration {
	return l.hub.config.Now() - time.Duration(l.good.Load())
}

// Down is Lost, except that a detour counts as a working line.
func (l *Line) Down() time.Duration {
	return min(l.Lost(), l.hub.config.Now()-time.Duration(l.relayed.Load()))
}

// Detour has voices of the line's node come by another one, which hears it. It is to be asked for again while it is needed.
func (l *Line) Detour(by *Line) {
	l.detour.Store(by)
	l.hub.start(func(ctx context.Context) {
		if err := l.hub.config.Ask(ctx, by.node, l.node); err != nil {
			l.hub.config.Logger.Debug("request to relay a media link failed", "node", by.node, "of", l.node, "error", err)
		}
	})
}

// PassOn has a node hear what this one hears of another.
func (h *Hub) PassOn(to, of string) error {
	there, err := h.line(to)
	if err != nil {
		return err
	}
	l, err := h.line(of)
	if err != nil {
		return err
	}
	l.passes.mu.Lock()
	defer l.passes.mu.Unlock()
	if l.passes.until == nil {
		l.passes.until = map[*Line]time.Duration{}
	}
	l.passes.until[there] = h.config.Now() + passTime
	return nil
}

// passOn passes a datagram on that has come from the line's own node.
func (l *Line) passOn(header, content []byte, now time.Duration) {
	l.passes.mu.Lock()
	defer l.passes.mu.Unlock()
	for to, until := range l.passes.until {
		if now > until {
			delete(l.passes.until, to)
			continue
		}
		to.send(nil, [headerLength]byte(header), content)
	}
}
