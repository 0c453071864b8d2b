package member

import (
	"slices"
	"sync"

	"github.com/conclave-voice/conclave/conference"
)

// maxAttempts limits how often a command goes to one focus, so that one that always fails does not block the others. A lost
// focus is given up long before.
const maxAttempts = 40

// commandQueue has the commands, such as mute and hold, that a remote focus has not answered. They are sent one at a time
// and in order, and each is retried until it is answered. The next focus gets the rest.
type commandQueue struct {
	mu      sync.Mutex
	pending []*pendingCommand
	sending bool
}

type pendingCommand struct {
	conference.Command
	attempts int
}

// add replaces an earlier command with the same verb and participant. An application's command does not replace the
// caller's own, which may be a mute.
func (q *commandQueue) add(k conference.Command) {
	q.mu.Lock()
	defer q.mu.Unlock()
	q.pending = slices.DeleteFunc(q.pending, func(p *pendingCommand) bool {
		return p.Verb == k.Verb && p.Participant == k.Participant && p.Application == k.Application
	})
	q.pending = append(q.pending, &pendingCommand{Command: k})
}

// next returns the command to send now, or nil if there is none or one is in flight.
func (q *commandQueue) next() *pendingCommand {
	q.mu.Lock()
	defer q.mu.Unlock()
	if q.sending || len(q.pending) == 0 {
		return nil
	}
	q.sending = true
	return q.pending[0]
}

// sent ends the attempt that next has begun.
func (q *commandQueue) sent(k *pendingCommand, answered bool) {
	q.mu.Lock()
	defer q.mu.Unlock()
	q.sending = false
	k.attempts++
	if answered || k.attempts == maxAttempts {
		q.pending = slices.DeleteFunc(q.pending, func(p *pendingCommand) bool { return p == k })
	}
}

func (q *commandQueue) takeAll() (all []conference.Command) {
	q.mu.Lock()
	defer q.mu.Unlock()
	for _, p := range q.pending {
		all = append(all, p.Command)
	}
	q.pending = nil
	return all
}
