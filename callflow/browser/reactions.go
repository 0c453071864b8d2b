package browser

import (
	"slices"
	"time"

	"github.com/conclave-voice/conclave/callflow/member"
	"github.com/conclave-voice/conclave/conference"
	"github.com/conclave-voice/conclave/conference/textlog"
	"github.com/conclave-voice/conclave/internal/quota"
	"github.com/conclave-voice/conclave/store"
)

const (
	// A page may send reactionBurst reactions at once, and then one in each reactionInterval.
	reactionBurst    = 5
	reactionInterval = 2 * time.Second
	// All pages of a conference at this node share another limit, so that a crowd's applause does not become RPCs to the focus.
	crowdBurst    = 50
	crowdInterval = 100 * time.Millisecond
)

// reactions are the names for which the page has emoji.
var reactions = []string{"yes", "applause", "heart", "laughter", "surprise", "celebration", "no"}

type reactionLimiter struct {
	pages       *quota.RateLimiter[store.CallID]
	conferences *quota.RateLimiter[store.ConferenceID]
}

func newReactionLimiter() reactionLimiter {
	return reactionLimiter{
		pages:       quota.NewRateLimiter[store.CallID](reactionInterval, reactionBurst),
		conferences: quota.NewRateLimiter[store.ConferenceID](crowdInterval, crowdBurst),
	}
}

// allow checks the page first, so that its refused reactions cost the others nothing.
func (l reactionLimiter) allow(from store.CallID, in store.ConferenceID, now time.Time) bool {
	return l.pages.Allow(from, now) && l.conferences.Allow(in, now)
}

func (p *page) react(r request) error {
	c := p.call
	switch {
	case !slices.Contains(reactions, r.Text):
		return errInvalid
	case p.meeting == nil || member.Waits(member.Of(c).Latest()): // the lobby must not use up the conference's limit
		return conference.ErrWaiting
	case !p.service.reactionRate.allow(c.Row.ID, p.meeting.id, c.Now()):
		return errRateLimited
	}
	return p.sendSignal(p.newSignal(textlog.Reaction, r), func(err error) { p.finish(r, err) })
}
