package callflow

import (
	"context"
	"slices"
	"sync"

	"github.com/conclave-voice/conclave/conference"
)

// How the commands of a caller, such as mute and hold, get to a focus at another node. They go one at a
// time, in order, and each is repeated until it is answered. The next focus gets what the last one has not
// answered.

// maxAttempts is how often a command is sent to one focus. A focus that is lost is given up long before.
// The limit is for a command that always fails: it must not hold up the others for good.
const maxAttempts = 40

// commands are those that a focus has not answered, the oldest first.
type commands struct {
	mu      sync.Mutex
	pending []*pendingCommand
	sending bool
}

type pendingCommand struct {
	conference.Command
	attempts int
}

// add drops what the new command overrules. So there is at most one for each verb and participant. An application's command
// does not overrule the caller's: that may be a mute.
func (q *commands) add(k conference.Command) {
	q.mu.Lock()
	defer q.mu.Unlock()
	q.pending = slices.DeleteFunc(q.pending, func(p *pendingCommand) bool {
		return p.Verb == k.Verb && p.Participant == k.Participant && p.Application == k.Application
	})
	q.pending = append(q.pending, &pendingCommand{Command: k})
}

// next is the command to send now; nil if there is none, or one is on its way.
func (q *commands) next() *pendingCommand {
	q.mu.Lock()
	defer q.mu.Unlock()
	if q.sending || len(q.pending) == 0 {
		return nil
	}
	q.sending = true
	return q.pending[0]
}

// sent ends the attempt that next has begun.
func (q *commands) sent(k *pendingCommand, answered bool) {
	q.mu.Lock()
	defer q.mu.Unlock()
	q.sending = false
	if k.attempts++; answered || k.attempts == maxAttempts {
		q.pending = slices.DeleteFunc(q.pending, func(p *pendingCommand) bool { return p == k })
	}
}

// takeAll gives them up, for the next focus.
func (q *commands) takeAll() []*pendingCommand {
	q.mu.Lock()
	defer q.mu.Unlock()
	all := q.pending
	q.pending = nil
	return all
}

// give gives the focus a command of the caller. It does not wait for the answer.
func (l *focusLeg) give(k conference.Command) error {
	if k.Verb == conference.PassKey { // each counts, and none may come twice
		l.ask("a key", func(ctx context.Context, f Foci) error { return f.Command(ctx, l.node, l.participant, k) })
		return nil
	}
	l.commands.add(k)
	l.sendCommands()
	return nil
}

// sendCommands sends commands until one gets no answer. The call's next tick tries that one again.
func (l *focusLeg) sendCommands() {
	k := l.commands.next()
	if k == nil {
		return
	}
	l.ask("a command", func(ctx context.Context, f Foci) error {
		err := f.Command(ctx, l.node, l.participant, k.Command)
		answered := err == nil || conference.Refuses(err)
		l.commands.sent(k, answered)
		if !answered {
			return err
		}
		l.caller.Refused(err)
		l.sendCommands()
		return nil
	})
}

// repeatCommands tries again what the focus has not answered.
func (c *call) repeatCommands() {
	if leg, elsewhere := c.seat.(*focusLeg); elsewhere {
		leg.sendCommands()
	}
}

// carryCommands gives the caller's new conference what the last one has not answered.
func (c *call) carryCommands(to *conference.Caller) {
	last, planned := c.seat.(*focusLeg)
	if !planned {
		last = c.lost
	}
	if last == nil {
		return
	}
	for _, k := range last.commands.takeAll() {
		to.Order(k.Command)
	}
}
