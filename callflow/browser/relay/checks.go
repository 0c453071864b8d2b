package relay

import (
	"bytes"
	"slices"
	"sync"
	"time"

	"github.com/pion/stun/v4"
)

const (
	// A check is remembered for checkLifetime, far longer than a node takes to answer it. A client may send maxChecks in that time.
	// That is several times the default pace of one in 50 ms (RFC 8445 section 14.2).
	checkLifetime, maxChecks = 3 * time.Second, 256
	// maxSessionLength is more than the length of the nodes' username fragments.
	maxSessionLength = 32
)

// iceSession is the node's ICE username fragment for the audio or the video of one call. A port would not do: calls share ports.
type iceSession string

// recentChecks tells which session has answered a client. Only a check names the session, and only the answer proves the name.
// Any goroutine may use it.
type recentChecks struct {
	mu   sync.Mutex
	sent []sentCheck
}

type sentCheck struct {
	transaction [stun.TransactionIDSize]byte
	session     iceSession
	at          time.Time
}

// add reports whether a check may be sent. It neither displaces a recent check nor lets one change its session, because a client could
// then have the answer counted for a session that it has made up.
func (r *recentChecks) add(packet []byte, now time.Time) bool {
	var m stun.Message
	var user stun.Username
	if stun.Decode(packet, &m) != nil || user.GetFrom(&m) != nil {
		return false
	}
	fragment, _, _ := bytes.Cut(user, []byte(":")) // RFC 8445 section 7.2.2
	next := sentCheck{m.TransactionID, iceSession(fragment[:min(len(fragment), maxSessionLength)]), now}

	r.mu.Lock()
	defer r.mu.Unlock()
	r.sent = slices.DeleteFunc(r.sent, func(c sentCheck) bool { return now.Sub(c.at) > checkLifetime })
	conflicts := func(c sentCheck) bool { return c.transaction == next.transaction && c.session != next.session }
	if len(r.sent) >= maxChecks || slices.ContainsFunc(r.sent, conflicts) {
		return false
	}
	r.sent = append(r.sent, next)
	return true
}

// answeredBy returns the session of the check that a packet answers, if it answers one.
func (r *recentChecks) answeredBy(packet []byte) (_ iceSession, answers bool) {
	if !isSTUN(packet, stun.BindingSuccess) {
		return "", false
	}
	var m stun.Message
	if stun.Decode(packet, &m) != nil {
		return "", false
	}
	r.mu.Lock()
	defer r.mu.Unlock()
	for _, c := range r.sent {
		if c.transaction == m.TransactionID {
			return c.session, true
		}
	}
	return "", false
}
