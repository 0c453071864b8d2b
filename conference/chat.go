package conference

import (
	"errors"
	"strings"
	"time"

	"github.com/conclave-voice/conclave/conference/roster"
	"github.com/conclave-voice/conclave/conference/textlog"
	"github.com/conclave-voice/conclave/store"
)

// ErrWaiting refuses the chat message of a guest who is in the lobby or waits for the moderator.
var ErrWaiting = errors.New("guests cannot chat while they wait")

// chat is what the participants of a conference write to one another.
type chat struct {
	log     textlog.Log
	signals textlog.Signals
}

// executeChat executes Chat, RestoreChat and Signal. They bypass the roster's events, because those are stored.
func (c *Conference) executeChat(k Command) error {
	c.mu.Lock()
	defer c.mu.Unlock()
	switch {
	case c.roster == nil || c.finished:
		return roster.ErrEnded
	case k.Verb == RestoreChat:
		c.chat.log.Merge(k.Messages...)
		return nil
	}
	return c.chat.post(c.roster, c.host.config.Clock.Now(), k)
}

func (c *chat) post(r *roster.Roster, now time.Time, k Command) error {
	author := r.Member(k.By.Participant)
	if author == nil {
		return roster.ErrNotIn
	}
	if r.Visibility(author.ID) == roster.SeesNobody {
		return ErrWaiting
	}
	for _, m := range k.Messages {
		m.From, m.Name = author.ID, author.Caller
		if err := c.log.Post(now, m); err != nil {
			return err
		}
	}
	for _, s := range k.Signals {
		s.From, s.Name = author.ID, author.Caller
		if s.Kind == textlog.Private {
			if err := checkRecipient(r, author, s.To); err != nil {
				return err
			}
		}
		if err := c.signals.Post(now, s); err != nil {
			return err
		}
	}
	return nil
}

// checkRecipient lets guests write to those whom they see, and to moderators. Anybody else seems to be absent.
func checkRecipient(r *roster.Roster, author *roster.Member, id store.ParticipantID) error {
	to := r.Member(id)
	switch {
	case to == nil || r.Visibility(id) == roster.SeesNobody:
		return roster.ErrNotIn
	case !to.VisibleIn(author.Group) && !author.Moderates() && !to.Moderates():
		return roster.ErrNotIn
	case to.ID == author.ID || !strings.HasSuffix(to.Caller, store.BrowserMark):
		return roster.ErrUnsuitable
	}
	return nil
}
