package call

import (
	"sync"
	"time"

	"github.com/conclave-voice/conclave/store"
)

const (
	// answerTime is how long a phone has to repeat its INVITE with a password.
	answerTime = 3 * time.Second
	// maxChallenges may wait at once. Further ones are recorded like any refusal.
	maxChallenges = 4096
)

// challenges holds back the records of INVITEs that were asked for a password. One that is answered is only the first step of a
// call (RFC 3261 section 22.2), and its record is dropped. One that is not stays a refused call.
type challenges struct {
	mu   sync.Mutex
	open map[string]*challenge // by SIP Call-ID
}

type challenge struct {
	call  store.CallID
	sent  time.Time
	ended *Base // nil until the call is closed
}

// begin is called before the challenge is sent. It reports whether the record is held back.
func (cs *challenges) begin(b *Base) bool {
	cs.mu.Lock()
	defer cs.mu.Unlock()
	if len(cs.open) >= maxChallenges || cs.open[b.Row.SIPCallID] != nil {
		return false
	}
	if cs.open == nil {
		cs.open = map[string]*challenge{}
	}
	cs.open[b.Row.SIPCallID] = &challenge{call: b.Row.ID, sent: b.Now()}
	return true
}

// hold takes the closed call.
func (cs *challenges) hold(b *Base) {
	cs.mu.Lock()
	defer cs.mu.Unlock()
	if c := cs.open[b.Row.SIPCallID]; c != nil && c.call == b.Row.ID {
		c.ended = b
	} else { // answered already
		b.trace.messages.Close()
	}
}

// AnswersChallenge drops the record of the INVITE that this call's repeats with credentials.
func (b *Base) AnswersChallenge() {
	cs := &b.Node.challenges
	cs.mu.Lock()
	defer cs.mu.Unlock()
	if c := cs.open[b.Row.SIPCallID]; c != nil && c.ended != nil {
		c.ended.trace.messages.Close()
	}
	delete(cs.open, b.Row.SIPCallID)
}

// recordUnanswered writes the records of the challenges that were sent before a time.
func (cs *challenges) recordUnanswered(before time.Time) {
	var due []*Base
	cs.mu.Lock()
	for id, c := range cs.open {
		if c.ended != nil && c.sent.Before(before) {
			due = append(due, c.ended)
			delete(cs.open, id)
		}
	}
	cs.mu.Unlock()
	for _, b := range due {
		b.Log().Info("call refused", "status", b.Row.SIPStatus, "step", "digest", "detail", "the challenge was not answered")
		b.trace.write(b.Node, b.Row)
		b.trace.messages.Close()
	}
}
