package ladder

import (
	"net/netip"
	"strings"
	"sync"

	"github.com/jonboulle/clockwork"
)

// mostUnclaimed INVITEs may wait for somebody to take them for a call. When that many do, the oldest is
// forgotten: it was answered without one.
const mostUnclaimed = 1024

// Book has the logs of the calls that go on at a node. It is safe for concurrent use. A nil one has none.
type Book struct {
	node  string
	clock clockwork.Clock

	mu        sync.Mutex
	dialogs   map[string]*dialog // by Call-ID
	unclaimed []*dialog          // the oldest first; those that were claimed since are among them
}

// dialog is one of a call, and may become several if the other end forks it.
type dialog struct {
	log     *Log
	peer    int // among those of the log
	callID  string
	invite  uint32 // CSeq of the first INVITE
	claimed bool
	up      bool // the INVITE was answered
	last    summary
}

// over says whether nothing more is to come: an answered INVITE ends with the response to a BYE, and a refused
// one with an ACK.
func (d *dialog) over() bool {
	return d.last.method == "" || d.last.method == "BYE" && d.last.status >= 200 || d.last.method == "ACK" && !d.up
}

// NewBook makes a book for a node.
func NewBook(node string, clock clockwork.Clock) *Book {
	return &Book{node: node, clock: clock, dialogs: map[string]*dialog{}}
}

// Observe takes a message. It does not wait, and does not keep raw. It is a signaling.Config.Observe.
func (b *Book) Observe(sent bool, peer netip.AddrPort, raw []byte) {
	id := callIDOf(raw)
	if id == nil {
		return
	}
	b.mu.Lock()
	defer b.mu.Unlock()
	d := b.dialogs[string(id)]
	if d == nil && (sent || !strings.HasPrefix(string(raw[:min(7, len(raw))]), "INVITE ")) {
		return
	}
	s, ok := summarize(raw)
	if !ok {
		return
	}
	// With the same Call-ID, a telephone calls again that was asked for its password.
	if !sent && s.initial && s.method == "INVITE" && (d == nil || s.cseq != d.invite && !d.up) {
		d = &dialog{log: b.newLog(), callID: strings.Clone(string(id)), invite: s.cseq}
		d.peer = d.log.meet(Peer{})
		b.dialogs[d.callID] = d
		b.wait(d)
	}
	if d == nil {
		return
	}
	d.last, d.up = s, d.up || s.method == "INVITE" && s.status >= 200 && s.status < 300
	d.log.add(b.clock.Now(), sent, d.peer, peer, s)
}

// wait keeps a dialog until somebody claims it.
func (b *Book) wait(d *dialog) {
	b.unclaimed = append(b.unclaimed, d)
	if len(b.unclaimed) > mostUnclaimed {
		if oldest := b.unclaimed[0]; !oldest.claimed {
			b.forget(oldest)
		}
		b.unclaimed[0] = nil
		b.unclaimed = b.unclaimed[1:]
	}
}

func (b *Book) forget(d *dialog) {
	if b.dialogs[d.callID] == d {
		delete(b.dialogs, d.callID)
	}
}

// Claim is the log of a call that has come in, with the messages since its INVITE. Without a Call-ID it is that
// of a call which this node makes.
func (b *Book) Claim(callID string, from Peer) *Log {
	if b == nil {
		return nil
	}
	b.mu.Lock()
	defer b.mu.Unlock()
	d := b.dialogs[callID]
	if d == nil || d.claimed {
		l := b.newLog()
		if callID != "" {
			l.follow(callID, from)
		}
		return l
	}
	d.claimed = true
	d.log.peers[d.peer].Kind, d.log.peers[d.peer].Name = from.Kind, from.Name
	d.log.dialogs = append(d.log.dialogs, d)
	return d.log
}

func (b *Book) newLog() *Log { return &Log{book: b} }
