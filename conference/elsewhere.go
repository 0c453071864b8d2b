package conference

import (
	"maps"
	"slices"
	"time"

	"github.com/conclave-voice/conclave/conference/mixer"
	"github.com/conclave-voice/conclave/conference/roster"
	"github.com/conclave-voice/conclave/media/prompt"
	"github.com/conclave-voice/conclave/store"
)

// Callers of this node in conferences at other nodes. The focus decides and sends roster updates; this node mixes.

// place identifies the remote conference that a branch follows.
type place struct {
	roomUse
	focus store.Place
	epoch uint64
}

func (n Update) place() place {
	return place{roomUse{n.Conference.RoomID, n.Conference.Kind, n.Alone}, n.Conference.Focus, n.Conference.Epoch}
}

// following is a branch with its view of a conference whose focus is another node.
type following struct {
	branch *Branch
	view   *view
	users  int
}

// Linked reports whether media links are in use, so that each node mixes its own callers, wherever their focus is.
func (h *Host) Linked() bool { return h.config.Voices != nil && h.config.Notify != nil }

// Mixes reports whether this node mixes a caller whose focus is another node. needed is set if it plays to the caller or listens to it.
func (h *Host) Mixes(needed bool) bool { return h.Linked() && (needed || !h.config.Relays) }

// Mixers returns the nodes that mix callers of a room's conference, as far as this node knows. The focus is not included.
func (h *Host) Mixers(room store.RoomID) []store.Place {
	var list []store.Place
	for _, f := range h.followed(room) {
		list = append(list, f.branch.mixers(f.view)...)
	}
	for _, c := range h.Conferences() {
		if c.row.RoomID == room {
			list = append(list, c.followedFrom()...)
		}
	}
	return list
}

// followed returns the remote conferences of a room that this node follows.
func (h *Host) followed(room store.RoomID) (list []*following) {
	h.mu.Lock()
	defer h.mu.Unlock()
	for of, f := range h.following {
		if of.room == room {
			list = append(list, f)
		}
	}
	return list
}

func (b *Branch) mixers(v *view) (list []store.Place) {
	b.mu.Lock()
	defer b.mu.Unlock()
	for _, m := range v.roster.Members() {
		if m.Node != (store.Place{}) && !slices.Contains(list, m.Node) {
			list = append(list, m.Node)
		}
	}
	return list
}

// followedFrom returns the nodes that mix callers of the conference.
func (c *Conference) followedFrom() []store.Place {
	c.mu.Lock()
	defer c.mu.Unlock()
	return slices.Collect(maps.Keys(c.followers))
}

// wakeTime is how long a phone may take to play audio from a new node.
const wakeTime = 300 * time.Millisecond

// Attend adds a caller of this node to a conference whose focus is another node. sendCommand sends the caller's commands to the focus; if
// it does not wait for the response, report a failure with Caller.Refused. The only error is ErrNodeFull. Attach the audio with
// Caller.Attach, and release the caller with Caller.Detach.
func (h *Host) Attend(a Admission, focus store.Place, sendCommand func(Command) error) (*Caller, error) {
	h.config.Prompts.Want(string(a.Room.CustomerID)) // the focus has loaded them only for its own callers
	h.mu.Lock()
	defer h.mu.Unlock()
	if h.isFullFor(a) {
		return nil, ErrNodeFull
	}
	of := place{roomUse{a.Room.ID, a.Kind, a.Alone}, focus, a.Epoch}
	f := h.following[of]
	if f == nil {
		f = &following{view: newView(focus)}
		f.view.followed = h.config.Clock.Now()
		room := a.Room
		if o := h.originOf(a); o.acquire() {
			f.branch = o.branch
			f.branch.switchTo(f.view, &room)
		} else {
			f.branch = newBranch(h, &room, a.Language, f.view)
			f.branch.open()
		}
		h.following[of] = f
	}
	f.users++
	h.seats++
	c := newCaller(a, f.branch, f.view, sendCommand)
	c.onDetach = func() { h.unfollow(of, f) }
	return c, nil
}

// unfollow releases a caller's reference to a remote conference.
func (h *Host) unfollow(of place, f *following) {
	h.mu.Lock()
	defer h.mu.Unlock()
	h.seats--
	f.users--
	if f.users == 0 {
		delete(h.following, of)
		f.branch.switchBack(f.view)
		f.branch.drop()
	}
}

// Attach attaches the caller's audio to the mixer. Audio flows once the roster contains the caller.
func (c *Caller) Attach(port *mixer.Port, name mixer.Sound) {
	if c.priorState != nil && c.from == nil {
		port.Play(0, mixer.Pause(wakeTime)) // before the announcement that it is back
	}
	if c.from != nil && c.from.branch != c.branch {
		c.from.branch.detach(c.from)
	}
	c.branch.attach(c, port, name)
}

// Attached reports whether the participant's audio is attached to the mixer through this Caller.
func (c *Caller) Attached() bool {
	c.branch.mu.Lock()
	defer c.branch.mu.Unlock()
	return c.branch.callers[c.id] == c
}

// Latest returns the caller's latest state, or known if the conference has not reported one yet. A mute that the caller has
// requested is included, whether the focus has confirmed it or not.
func (c *Caller) Latest(known roster.ParticipantState) roster.ParticipantState {
	c.branch.mu.Lock()
	defer c.branch.mu.Unlock()
	if c.lastState != nil {
		known = c.lastState.Lasting()
	}
	if c.mutes {
		known.Muted, known.Consent = true, roster.Consent{}
	}
	return known
}

// PressUnheard replays the DTMF digits that the caller pressed during a move or failover. The caller is heard only afterwards,
// because one of the keys may be a mute.
func (c *Caller) PressUnheard() {
	for _, digit := range []byte(c.unheard) {
		c.Key(digit)
	}
	c.set(func() { c.unready = false })
}

// Submit sends a command to the conference, such as one that the previous conference did not answer. A refusal is announced to
// the caller.
func (c *Caller) Submit(k Command) { c.Refused(c.sendCommand(k)) }

// Detach detaches the caller's audio, unless the next conference has already taken it over. It is idempotent.
func (c *Caller) Detach() {
	c.branch.detach(c)
	c.detachOnce.Do(func() {
		if c.onDetach != nil {
			c.onDetach()
		}
	})
}

// ApplyUpdate applies a roster update from the focus of a conference whose callers this node mixes. It returns ErrNoSuch or ErrBehind.
func (h *Host) ApplyUpdate(from store.Place, n Update) error {
	h.mu.Lock()
	f := h.following[n.place()]
	h.mu.Unlock()
	if f == nil || n.Conference.Focus != from {
		return ErrNoSuch
	}
	events, err := History(n.Events)
	if err != nil {
		return err
	}
	f.branch.passKeys(f.view, n.Keys...)
	return f.branch.applyUpdate(f.view, n, events)
}

// applyUpdate is Host.ApplyUpdate for one conference.
func (b *Branch) applyUpdate(v *view, n Update, events []roster.Event) error {
	b.mu.Lock()
	defer b.mu.Unlock()
	after := n.First - 1 // the number of the last event before
	switch {
	case n.Whole && after <= v.heard && v.heard > 0:
		return nil // already applied
	case n.Whole:
		v.roster, v.heard, events = roster.Replay(events), after, nil
	case v.heard == 0 || after > v.heard:
		return ErrBehind
	default:
		events = events[min(v.heard-after, int64(len(events))):]
		v.heard += int64(len(events))
	}
	v.unwatched = n.Unwatched
	for id, name := range n.Names {
		b.names[id] = prompt.NewRecording(name, prompt.Narrowband)
	}
	b.take(v, branchUpdate{events: events, leaving: n.Leaving, homeward: n.Homeward, next: n.Next, failure: n.Failure,
		transfer: n.Transfer, parties: n.Parties, partners: n.Partners})
	return nil
}

// tidy removes ended conferences from the branches.
func (h *Host) tidy() {
	now := h.config.Clock.Now()
	for _, b := range h.branches() {
		b.pruneViews(now)
	}
}
