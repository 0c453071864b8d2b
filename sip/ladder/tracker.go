package ladder

import (
	"bytes"
	"net/netip"
	"strings"
	"sync"

	"github.com/jonboulle/clockwork"
)

// maxUnclaimed bounds the INVITEs that no call has claimed yet. Beyond it the oldest is dropped: it was answered without a call.
const maxUnclaimed = 1024

// Tracker holds the logs of a node's live calls. It is safe for concurrent use. A nil Tracker has none.
type Tracker struct {
	node  string
	clock clockwork.Clock

	mu        sync.Mutex
	dialogs   map[string]*dialog // by Call-ID
	unclaimed []*dialog          // oldest first; includes those claimed since
}

// dialog is one dialog of a call, or several if the peer forks it.
type dialog struct {
	log     *Log
	peer    int // index into the log's peers
	callID  string
	invite  uint32 // CSeq of the first INVITE
	claimed bool
	up      bool // the INVITE was answered
	last    summary
}

// over reports whether the dialog is complete: an answered INVITE ends with the response to a BYE, and a refused one with an ACK.
func (d *dialog) over() bool {
	return d.last.method == "" || d.last.method == "BYE" && d.last.status >= 200 || d.last.method == "ACK" && !d.up
}

// NewTracker returns a Tracker for a node.
func NewTracker(node string, clock clockwork.Clock) *Tracker {
	return &Tracker{node: node, clock: clock, dialogs: map[string]*dialog{}}
}

// Observe records a message. It neither blocks nor retains raw. It is a signaling.Config.Observe.
func (b *Tracker) Observe(sent bool, peer netip.AddrPort, raw []byte) {
	if bytes.HasPrefix(raw, []byte("REGISTER ")) {
		return
	}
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
	// A challenged phone retries with the same Call-ID.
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
func (b *Tracker) wait(d *dialog) {
	b.unclaimed = append(b.unclaimed, d)
	if len(b.unclaimed) > maxUnclaimed {
		if oldest := b.unclaimed[0]; !oldest.claimed {
			b.forget(oldest)
		}
		b.unclaimed[0] = nil
		b.unclaimed = b.unclaimed[1:]
	}
}

func (b *Tracker) forget(d *dialog) {
	if b.dialogs[d.callID] == d {
		delete(b.dialogs, d.callID)
	}
}

// Claim returns the log of an inbound call, with the messages since its INVITE. Without a Call-ID it returns a log for an outbound call.
func (b *Tracker) Claim(callID string, from Peer) *Log {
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

func (b *Tracker) newLog() *Log { return &Log{tracker: b} }
