package callflow

import (
	"context"
	"time"

	"github.com/conclave-voice/conclave/callflow/conferenceinfo"
	"github.com/conclave-voice/conclave/callflow/signaling"
	"github.com/conclave-voice/conclave/conference"
	"github.com/conclave-voice/conclave/conference/roster"
	"github.com/conclave-voice/conclave/contain"
	"github.com/conclave-voice/conclave/store"
)

// Telephones watch the conference that they are in (RFC 4575). The node that has the call tells them, and asks the
// conference's node once a second, wherever that is. When another node takes the call over, the telephone has to
// subscribe again.

const (
	// maxWatches is how many subscriptions a call may have.
	maxWatches = 4
	// lookPause is the least time between two looks at the conference, and so between two notifications.
	lookPause = time.Second
	// informTime is how long a telephone may take for its answers.
	informTime = 5 * time.Second
)

// watching is what a call has of it.
type watching struct {
	list   []*watch
	busy   bool // they are being told
	looked time.Time
}

// watch is one subscription.
type watch struct {
	*signaling.Subscription
	teller  conferenceinfo.Teller
	waits   bool // the telephone was told to wait
	renewed bool // and is to be told everything
	over    bool
}

// Watch is the telephone's wish.
func (c *call) Watch(s *signaling.Subscription) {
	if c.room.Pair || c.phase >= leaving {
		c.engine.inform(func(ctx context.Context) { s.End(ctx, "rejected", nil) })
		return
	}
	for _, w := range c.watches.list {
		if w.ID == s.ID {
			w.Subscription, w.renewed = s, true
			c.tellWatches()
			return
		}
	}
	if len(c.watches.list) == maxWatches {
		c.engine.inform(func(ctx context.Context) { s.End(ctx, "giveup", nil) })
		return
	}
	c.step("watch", ok, "")
	c.watches.list = append(c.watches.list, &watch{Subscription: s, teller: conferenceinfo.Teller{Entity: s.Entity}, renewed: true})
	c.tellWatches()
}

// inform tells telephones something, beside what calls do.
func (e *Engine) inform(f func(context.Context)) {
	e.gone.Add(1)
	go func() {
		defer e.gone.Done()
		ctx, cancel := context.WithTimeout(context.Background(), informTime)
		defer cancel()
		_ = contain.Do("watch", e.config.Logger, func() error { f(ctx); return nil })
	}()
}

// tickWatches has the telephone told what has changed.
func (c *call) tickWatches(now time.Time) {
	if len(c.watches.list) > 0 && now.Sub(c.watches.looked) >= lookPause {
		c.tellWatches()
	}
}

// tellWatches looks at the conference, if nobody does so already.
func (c *call) tellWatches() {
	if c.watches.busy {
		return
	}
	c.watches.busy, c.watches.looked = true, c.now()
	var in store.ParticipantID
	node := c.engine.config.Place
	if c.phase == inConference && c.stay != nil {
		in = c.stay.Participant.ID
		if l, elsewhere := c.seat.(*focusLeg); elsewhere {
			node = l.node
		}
	}
	now := c.now()
	var turns []func(context.Context, *conferenceinfo.Conference)
	for _, w := range c.watches.list {
		s, renewed := w.Subscription, w.renewed // the telephone may renew it meanwhile
		w.renewed = false
		turns = append(turns, func(ctx context.Context, conf *conferenceinfo.Conference) { w.tell(ctx, s, conf, renewed, now) })
	}
	c.engine.inform(func(ctx context.Context) {
		defer c.leg.Do(c.told)
		var conf *conferenceinfo.Conference
		if in != "" {
			conf = c.engine.seen(ctx, node, conference.Question{Participant: in})
		}
		for _, tell := range turns {
			tell(ctx, conf)
		}
	})
}

// told: those who watch have been told. Those who have heard enough are forgotten.
func (c *call) told() {
	c.watches.busy = false
	again := false
	var left []*watch
	for _, w := range c.watches.list {
		if !w.over {
			left, again = append(left, w), again || w.renewed
		}
	}
	if c.watches.list = left; again {
		c.tellWatches()
	}
}

// running are conferences of a node, as far as it answers.
func (e *Engine) running(ctx context.Context, node store.Place, q conference.Question) []conference.Running {
	if node == e.config.Place {
		return e.config.Host.Running(q)
	}
	found, err := e.config.Foci.Running(ctx, node, q)
	if err != nil {
		e.config.Logger.Debug("a node does not tell of its conferences", "node", node.Node, "error", err)
	}
	return found
}

// seen is the one conference that is asked about; nil: there is none just now, or its node does not answer.
func (e *Engine) seen(ctx context.Context, node store.Place, q conference.Question) *conferenceinfo.Conference {
	found := e.running(ctx, node, q)
	if len(found) != 1 {
		return nil
	}
	events, err := conference.History(found[0].Events)
	if err != nil {
		e.config.Logger.Error("what a node tells of a conference cannot be read", "node", node.Node, "error", err)
		return nil
	}
	return &conferenceinfo.Conference{ID: found[0].Row.ID, Room: found[0].Row.RoomName, Roster: roster.Replay(events), Viewer: q.Participant}
}

// tell tells one telephone what is new to it, or that its time is up.
func (w *watch) tell(ctx context.Context, s *signaling.Subscription, conf *conferenceinfo.Conference, renewed bool, now time.Time) {
	if renewed {
		w.teller.Anew()
	}
	var document []byte
	if conf != nil {
		document = w.teller.Tell(*conf)
	}
	switch {
	case !now.Before(s.Until):
		w.over = true
		s.End(ctx, "timeout", document)
	case document != nil:
		w.waits = false
		w.over = s.Tell(ctx, document) != nil
	case renewed && !w.waits: // it is on its way in
		w.waits = true
		w.over = s.Tell(ctx, nil) != nil
	}
	if w.over {
		s.Drop()
	}
}

// endWatches: the call is over, and with it what the telephone watches.
func (c *call) endWatches() {
	list := c.watches.list
	c.watches.list = nil
	for _, w := range list {
		c.engine.inform(w.Subscription.Leave)
	}
}
