package ladder

import (
	"net/netip"
	"slices"
	"time"
)

const (
	// A log keeps the first maxFirst and the last maxLast messages of a call.
	maxFirst, maxLast = 100, 40
	// maxPeers bounds a call's peers; messages of further ones are attributed to the last.
	maxPeers = 16
	// copiesWithin is the number of earlier messages searched to detect a retransmission.
	copiesWithin = 8
)

// Kinds of peers.
const (
	Caller  = "caller"
	Phone   = "telephone" // a called phone
	Carrier = "carrier"
	Node    = "node"
)

// Peer is the remote end of a dialog.
type Peer struct {
	Kind    string `json:"k"`
	Name    string `json:"n,omitempty"`
	Address string `json:"a,omitempty"` // its source or destination address
	// These are set only for a peer that was called.
	Carrier string `json:"c,omitempty"` // its name in the configuration
	CallID  string `json:"i,omitempty"`
}

// Message is a summary of a SIP message.
type Message struct {
	Micros int64  `json:"t"`           // since 1970
	Peer   int    `json:"p"`           // index into the part's peers
	Sent   bool   `json:"s,omitempty"` // by this node
	Method string `json:"m"`           // of a response: of the request that it answers
	Status int    `json:"c,omitempty"` // 0 for a request
	Reason string `json:"r,omitempty"`
	CSeq   uint32 `json:"q"`
	Media  string `json:"d,omitempty"`
	Copies int    `json:"x,omitempty"` // number of retransmissions
}

// At returns when the message was received or sent.
func (m Message) At() time.Time { return time.UnixMicro(m.Micros).UTC() }

// Log has the messages of one call that have not been taken yet. The methods of a nil one do nothing.
type Log struct {
	tracker *Tracker
	dialogs []*dialog

	// Guarded by the Tracker's lock.
	root    string // see Correlate
	peers   []Peer
	first   []Message
	last    []Message
	total   int
	omitted int
}

// Follow assigns the messages with a Call-ID to the call, until Close.
func (l *Log) Follow(callID string, p Peer) {
	if l == nil {
		return
	}
	l.tracker.mu.Lock()
	defer l.tracker.mu.Unlock()
	l.follow(callID, p)
}

func (l *Log) follow(callID string, p Peer) {
	d := &dialog{log: l, callID: callID, claimed: true, peer: l.meet(p)}
	l.dialogs = append(l.dialogs, d)
	l.tracker.dialogs[callID] = d
}

// meet returns the index of a peer.
func (l *Log) meet(p Peer) int {
	if len(l.peers) < maxPeers {
		l.peers = append(l.peers, p)
	}
	return len(l.peers) - 1
}

// add records a message. The lock is held.
func (l *Log) add(at time.Time, sent bool, peer int, address netip.AddrPort, s summary) {
	if l.peers[peer].Address == "" {
		l.peers[peer].Address = address.String()
	}
	m := Message{Micros: at.UnixMicro(), Peer: peer, Sent: sent, Method: s.method, Status: s.status, Reason: s.reason, CSeq: s.cseq,
		Media: s.media}
	list := &l.first
	if l.total >= maxFirst {
		list = &l.last
	}
	for i := len(*list) - 1; i >= max(0, len(*list)-copiesWithin); i-- {
		if have := &(*list)[i]; have.Peer == peer && have.Sent == sent && have.Method == s.method && have.Status == s.status &&
			have.CSeq == s.cseq {
			have.Copies++
			return
		}
	}
	l.total++
	*list = append(*list, m)
	if len(l.last) > maxLast {
		l.last = slices.Delete(l.last, 0, 1)
		l.omitted++
	}
}

// Take returns the messages since its last call as the detail of a step, or "". If a call has very many, the last ones come at its end.
func (l *Log) Take(end bool) string {
	if l == nil {
		return ""
	}
	l.tracker.mu.Lock()
	defer l.tracker.mu.Unlock()
	p := part{Node: l.tracker.node, Peers: l.peers, Messages: l.first}
	l.first = nil
	if end {
		p.Messages, p.Omitted = append(p.Messages, l.last...), l.omitted
		l.last, l.omitted = nil, 0
	}
	if len(p.Messages) == 0 {
		return ""
	}
	return p.encode()
}

// Settled reports whether all dialogs have ended, and their messages have been taken.
func (l *Log) Settled() bool {
	if l == nil {
		return true
	}
	l.tracker.mu.Lock()
	defer l.tracker.mu.Unlock()
	return len(l.first)+len(l.last) == 0 && !slices.ContainsFunc(l.dialogs, func(d *dialog) bool { return !d.over() })
}

// Close ends the log.
func (l *Log) Close() {
	if l == nil {
		return
	}
	l.tracker.mu.Lock()
	defer l.tracker.mu.Unlock()
	for _, d := range l.dialogs {
		l.tracker.forget(d)
	}
}
