package conference

import (
	"slices"
	"time"

	"github.com/conclave-voice/conclave/conference/mixer"
	"github.com/conclave-voice/conclave/conference/roster"
	"github.com/conclave-voice/conclave/media/prompt"
	"github.com/conclave-voice/conclave/store"
)

// Surroundings is what a focus must know of its cluster before it asks a participant whether to stay. No method may block.
type Surroundings interface {
	// Partitioned reports whether this node may be cut off from nodes that have callers.
	Partitioned() bool
	// Alive reports whether a node is running and reachable.
	Alive(node store.Place) bool
	// PassesQuestions reports whether every node can pass the question on to its callers.
	PassesQuestions() bool
}

// A participant has as long to answer as it may be alone, within these bounds.
const minAnswerTime, maxAnswerTime = 20 * time.Second, 2 * time.Minute

// maxBusyTime is how long a hold or speech can defer the question. The speaker may be a radio.
const maxBusyTime = time.Hour

// maxPartitionTime is how long partitions can defer it. A lost site looks like a partition, and may stay away for days.
const maxPartitionTime = time.Hour

// stayKey is the key that the question names. Any other key is an answer too, and keeps its usual meaning.
const stayKey = '1'

// cutProbes tells a cut media link from a lossy one, which would restart the time for ever.
const cutProbes = 4

// loneWatch asks a participant who has been alone for the room's AloneTimeout whether to stay, and releases it without an answer.
// Any doubt restarts the time, and so does a new focus: a late release costs minutes, and a wrong one drops a call.
// Conference.mu guards it.
type loneWatch struct {
	who         store.ParticipantID // empty while nobody is alone
	since       time.Time
	busyAt      time.Time // when it was last on hold, or spoke to a machine
	cutAt       time.Time // when the first partition began since it has been alone, or has last answered; zero: none has
	doubtLogged bool
	asked       int           // how often the open question has been put
	querying    bool          // for calls that ring
	nodes       []store.Place // the other nodes that have mixed callers of the room
	unheard     int           // probes in a row that have found the media link to one of them cut
}

// tick advances the time. The lock is held.
func (w *loneWatch) tick(c *Conference, now time.Time) []roster.Event {
	if c.room.AloneTimeout == 0 {
		return nil
	}
	events, due := w.observe(c, now)
	h := c.host
	switch {
	case !due || w.querying:
		return events
	case h.config.Invitees == nil:
		return w.act(c, now)
	}
	w.querying = true
	h.notifying.begin(func() {
		ringing := h.config.Invitees.Ringing(h.open, c.room.ID)
		// It fails only if the conference has ended meanwhile.
		_ = c.command(func(r *roster.Roster, now time.Time) ([]roster.Event, error) {
			w.querying = false
			if ringing {
				return w.restart(r, now, w.who), nil
			}
			if events, due := w.observe(c, now); !due {
				return events, nil
			}
			return w.act(c, now), nil
		})
	})
	return nil
}

// observe follows the conference's state. It returns either events, or whether the question or the release is due.
func (w *loneWatch) observe(c *Conference, now time.Time) (events []roster.Event, due bool) {
	w.noteNodes(c)
	r, timeout := c.roster, c.room.AloneTimeout
	m := r.Lone()
	if m == nil || len(c.seats) > r.Len() || !c.leaveBy.IsZero() { // a further seat is that of a caller who is joining
		return w.restart(r, now, ""), false
	}
	until, seat := r.AnswerBy(m.ID), c.seats[m.ID]
	switch {
	case m.ID != w.who, w.asked > 0 && until.IsZero():
		w.cutAt = time.Time{}
		return w.restart(r, now, m.ID), false
	case w.inDoubt(c, now):
		return w.restart(r, now, m.ID), false
	case seat != nil && seat.status.Lost: // it cannot answer, and is asked when it is back
		w.asked = 0
		return r.WithdrawQuestion(now), false
	case w.asked == 0:
		if m.OnHold || c.speaksToMachine(m.ID) {
			w.busyAt = now
		}
		alone := now.Sub(w.since)
		deferred := now.Sub(w.busyAt) < timeout && alone < maxBusyTime
		return nil, alone >= timeout && !deferred && now.Sub(r.AwaitedStart(m)) >= timeout
	case w.asked == 1 && now.Before(until) && until.Sub(now) <= answerTime(timeout)/2:
		w.asked++
		return r.AskToStay(now, m.ID, until), false
	}
	return nil, !now.Before(until)
}

// act does what is due.
func (w *loneWatch) act(c *Conference, now time.Time) []roster.Event {
	if w.asked > 0 {
		return c.roster.Leave(now, w.who, store.CauseAlone, By{})
	}
	w.asked++
	return c.roster.AskToStay(now, w.who, now.Add(answerTime(c.room.AloneTimeout)))
}

func answerTime(timeout time.Duration) time.Duration {
	return min(max(timeout, minAnswerTime), maxAnswerTime)
}

func (w *loneWatch) restart(r *roster.Roster, now time.Time, who store.ParticipantID) []roster.Event {
	w.who, w.since, w.asked = who, now, 0
	return r.WithdrawQuestion(now)
}

func (w *loneWatch) noteNodes(c *Conference) {
	note := func(node store.Place) {
		if node != (store.Place{}) && !slices.Contains(w.nodes, node) {
			w.nodes = append(w.nodes, node)
		}
	}
	note(c.displaced.unheard)
	for node := range c.followers {
		note(node)
	}
}

// inDoubt reports whether the other participants may be beyond a partition, or the question might not arrive.
func (w *loneWatch) inDoubt(c *Conference, now time.Time) bool {
	h, around := c.host, c.host.config.Surroundings
	if around == nil {
		return false
	}
	onlyMediaCut := func(node store.Place) bool {
		if h.config.Voices == nil || !around.Alive(node) {
			return false
		}
		line, err := h.config.Voices.Link(linkName(node))
		return err == nil && !line.Probe()
	}
	if slices.ContainsFunc(w.nodes, onlyMediaCut) {
		w.unheard++
	} else {
		w.unheard = 0
	}
	partition, oldNode := w.unheard >= cutProbes || around.Partitioned(), !around.PassesQuestions()
	if partition && w.cutAt.IsZero() {
		w.cutAt = now
	}
	partition = partition && now.Sub(w.cutAt) < maxPartitionTime
	if (partition || oldNode) && !w.doubtLogged {
		h.config.Logger.Info("not asking the last participant whether to stay",
			"conference", c.ID(), "room", c.room.ID, "partition", partition, "old_node", oldNode)
	}
	w.doubtLogged = partition || oldNode
	return partition || oldNode
}

// speaksToMachine reports whether a participant is speaking to a recording or to an application, which may have an audience of its own.
// Other speech does not count, because a forgotten microphone hears its office. The lock is held.
func (c *Conference) speaksToMachine(id store.ParticipantID) bool {
	if c.roster.Programs() == 0 && !c.roster.Recording().On() {
		return false
	}
	return slices.ContainsFunc(c.branch.mixer.Talking(), func(t mixer.Talk) bool {
		s, _ := c.branch.speaker(t)
		return s.Participant == id
	})
}

// soundQuestion puts the question, or cuts it short. The lock is held.
func (b *Branch) soundQuestion(e roster.Event) {
	switch c := b.callers[e.Participant]; {
	case c == nil:
	case e.Kind == roster.StayAsked:
		c.say(prompt.Alone)
		c.listing = true
	case e.Kind == roster.StayConfirmed:
		c.say(prompt.ToneBeep)
	default:
		c.stopListing()
	}
}

// answerByKey takes a digit for the answer if the caller is being asked, and reports whether the digit means nothing else.
func (c *Caller) answerByKey(digit byte) (consumed bool) {
	c.branch.mu.Lock()
	asked := !c.view.roster.AnswerBy(c.id).IsZero()
	now := c.branch.host.config.Clock.Now()
	consumed = asked && digit == stayKey && c.keys.idle(now) && !c.dialling.takes(now)
	c.branch.mu.Unlock()
	if asked {
		c.Submit(c.by(Command{Verb: Stay}))
	}
	return consumed
}
