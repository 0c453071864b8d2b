package conference

import (
	"errors"
	"time"

	"github.com/conclave-voice/conclave/conference/roster"
	"github.com/conclave-voice/conclave/conference/textlog"
)

// ErrWaiting refuses the chat message of a guest who is in the lobby or waits for the moderator.
var ErrWaiting = errors.New("guests cannot chat while they wait")

// executeChat executes Chat and RestoreChat. They bypass the roster's events, because those are stored.
func (c *Conference) executeChat(k Command) error {
	c.mu.Lock()
	defer c.mu.Unlock()
	switch {
	case c.roster == nil || c.finished:
		return roster.ErrEnded
	case k.Verb == RestoreChat:
		c.chat.Merge(k.Messages...)
		return nil
	}
	return postChat(&c.chat, c.roster, c.host.config.Clock.Now(), k)
}

func postChat(log *textlog.Log, r *roster.Roster, now time.Time, k Command) error {
	author := r.Member(k.By.Participant)
	if author == nil {
		return roster.ErrNotIn
	}
	if r.Visibility(author.ID) == roster.SeesNobody {
		return ErrWaiting
	}
	for _, m := range k.Messages {
		m.From, m.Name = author.ID, author.Caller
		if err := log.Post(now, m); err != nil {
			return err
		}
	}
	return nil
}
