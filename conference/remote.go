package conference

import (
	"cmp"
	"maps"
	"slices"
	"time"

	"github.com/conclave-voice/conclave/conference/mixer"
	"github.com/conclave-voice/conclave/media/link"
	"github.com/conclave-voice/conclave/media/quality"
	"github.com/conclave-voice/conclave/store"
)

// Audio between local and remote callers. Each node sends its callers' audio to all nodes with callers of the conference, and accepts
// audio only from participants that may speak.

// remoteSpeaker is a participant whom another node mixes.
type remoteSpeaker struct {
	port *mixer.Port
	at   store.Place
	to   store.ParticipantID // its only listener, a caller of this node; empty: all
	part string              // see audienceOf
	into mixer.Bus
}

// connect receives the remote participants that may speak, and sends local callers to the nodes with other participants. The lock is held.
func (b *Branch) connect() {
	hub := b.host.config.Voices
	if hub == nil {
		return
	}
	lines := map[store.Place]*link.Link{}
	for _, v := range b.views {
		b.reach(hub, lines, v.focus)
	}
	b.routing.lines = nil
	speakers, known := 0, map[store.ParticipantID]bool{}
	for _, v := range slices.Backward(b.views) { // the latest first
		// Not their sum: a conference whose focus has failed keeps the callers who have left since.
		speakers = max(speakers, b.speakersIn(v))
		for _, m := range v.roster.Members() {
			if known[m.ID] {
				continue
			}
			known[m.ID] = true
			at := cmp.Or(m.Node, v.focus)
			mode := b.mode(m.ID)
			f, line := remoteSpeaker{at: at, to: mode.Whisper.To, part: audienceOf(mode)}, b.reach(hub, lines, at)
			f.into, _ = b.routing.buses(mode)
			b.routing.addLink(mode.Group, line)
			b.routing.addLink(mode.Group, lines[v.focus]) // it reports the active speakers, and relays for a broken link
			// A roster may still place a local caller at another node. It would hear itself if it were received from there.
			speaks := mode.Speaks && b.callers[m.ID] == nil && (mode.Whisper.To == "" || b.callers[mode.Whisper.To] != nil)
			b.expect(hub, m.ID, f, line, speaks)
		}
	}
	for id := range b.remoteSpeakers {
		if !known[id] {
			b.forget(id)
		}
	}
	b.mixer.SetSpeakers(speakers)
	b.sendTo(slices.Collect(maps.Values(lines)))
}

// speakersIn counts the members of a conference who may speak into the main mix. The lock is held.
func (b *Branch) speakersIn(v *view) (n int) {
	for _, m := range v.roster.Members() {
		if mode := b.mode(m.ID); mode.Speaks && mode.Whisper.To == "" && audienceOf(mode) == "" {
			n++
		}
	}
	return n
}

// isConversation reports whether two parties talk as in a plain call. They have no gain control, because the level must not jump
// between mixing and forwarding. The lock is held.
func (b *Branch) isConversation() bool {
	return b.policy.TwoParty || b.policy.FromCall && !slices.ContainsFunc(b.views, func(v *view) bool { return v.roster.Len() > 2 })
}

// selfContained reports whether no other node needs the audio of this node's callers. Another node that is the focus needs it to
// record, and to report active speakers. The lock is held.
func (b *Branch) selfContained() bool {
	if len(b.lines) == 0 || !b.policy.TwoParty {
		return len(b.lines) == 0
	}
	for _, v := range b.views {
		if v.roster.Recording().On() || !v.unwatched && v.focus != b.host.config.Place {
			return false
		}
		for _, m := range v.roster.Members() {
			if b.callers[m.ID] == nil {
				return false
			}
		}
	}
	return true
}

// lostTime is how long audio between two nodes may be lost before the focus relays it.
const lostTime = time.Second

// maintainLinks keeps the media links alive, and has the focus relay audio that does not arrive directly. The lock is held.
func (b *Branch) maintainLinks() {
	var focus *link.Link
	for _, l := range b.lines {
		l.Want()
		if l.Node() == linkName(b.last().focus) {
			focus = l
		}
	}
	for _, l := range b.lines {
		if focus != nil && l != focus && l.Lost() > lostTime && focus.Lost() <= lostTime {
			l.Detour(focus)
		}
	}
}

// Apart returns how long the media link between the caller's node and the focus has been down. The time before this node followed the
// conference does not count: the focus had no reason to send keep-alives then.
func (c *Caller) Apart() time.Duration {
	c.branch.mu.Lock()
	defer c.branch.mu.Unlock()
	for _, l := range c.branch.lines {
		if l.Node() == linkName(c.view.focus) {
			return min(l.Lost(), c.branch.host.config.Clock.Since(c.view.followed))
		}
	}
	return 0
}

// VoiceRating returns the quality of a remote participant's audio as it arrives over the media link.
func (h *Host) VoiceRating(id store.ParticipantID) quality.Figures {
	if h.config.Voices == nil {
		return quality.Figures{}
	}
	return h.config.Voices.Rating(string(id))
}

// linkName returns a node's name on media links.
func linkName(at store.Place) string { return at.Site + "/" + at.Node }

// reach returns the media link to a node, or nil if it is this node or has no link.
func (b *Branch) reach(hub *link.Hub, lines map[store.Place]*link.Link, at store.Place) *link.Link {
	if at == b.host.config.Place || at == (store.Place{}) {
		return nil
	}
	if lines[at] == nil {
		line, err := hub.Link(linkName(at))
		if err != nil {
			b.host.config.Logger.Error("cannot open media link to node", "node", at.Node, "error", err)
			return nil
		}
		lines[at] = line
	}
	return lines[at]
}

// expect routes a remote participant's audio from its node to its listeners, or stops receiving it.
func (b *Branch) expect(hub *link.Hub, id store.ParticipantID, f remoteSpeaker, line *link.Link, speaks bool) {
	if old, heard := b.remoteSpeakers[id]; heard && (!speaks || old.at != f.at || old.to != f.to || old.part != f.part) {
		b.forget(id)
	}
	if _, heard := b.remoteSpeakers[id]; heard || !speaks || line == nil {
		return
	}
	name := string(id)
	if f.to != "" {
		name = link.WhisperName(name, string(f.to))
	} else if f.part != "" {
		name = link.PartName(name, f.part)
	}
	f.port = b.mixer.Expect(hub, name, line, b.modeOfRemote(f))
	b.remoteSpeakers[id] = f
	b.track(f.port, id)
}

// modeOfRemote returns the mixer mode of another node's caller who is heard here.
func (b *Branch) modeOfRemote(f remoteSpeaker) mixer.Mode {
	return mixer.Mode{Speaks: true, Into: f.into, Whisper: f.to != "", To: b.portOf(f.to)}
}

// portOf returns the port of a caller of this node, or nil.
func (b *Branch) portOf(id store.ParticipantID) *mixer.Port {
	if c := b.callers[id]; c != nil {
		return c.port
	}
	return nil
}

func (b *Branch) forget(id store.ParticipantID) {
	b.mixer.Forget(b.remoteSpeakers[id].port)
	delete(b.remoteSpeakers, id)
}

// sendTo sends the audio of this node's callers over the links.
func (b *Branch) sendTo(lines []*link.Link) {
	slices.SortFunc(lines, func(x, y *link.Link) int { return cmp.Compare(x.Node(), y.Node()) })
	if slices.Equal(lines, b.lines) {
		return
	}
	b.lines = lines
	for _, l := range lines {
		l.Want()
	}
	for _, c := range b.callers {
		b.address(c)
	}
}

// address sends a caller's audio to the nodes of its listeners.
func (b *Branch) address(c *Caller) {
	mode := b.mode(c.id)
	audience := cmp.Or(string(mode.Whisper.To), audienceOf(mode))
	if audience != c.audience {
		c.port.SetMode(mixer.Mode{}) // so that no whisper audio reaches the others
	}
	switch {
	case c.speaker == nil:
	case audience == "":
		c.speaker.To(b.lines)
	case mode.Whisper.To != "":
		c.speaker.ToOne(audience, b.lineOf(mode.Whisper.To))
	case mode.Group != 0 && !mode.Broadcasts:
		c.speaker.ToPart(audience, b.routing.lines[mode.Group])
	default:
		c.speaker.ToPart(audience, b.lines)
	}
	c.audience = audience
}

// lineOf returns the media link to the node that mixes a participant, or nil if it is this node or has no link.
func (b *Branch) lineOf(id store.ParticipantID) *link.Link {
	for _, v := range slices.Backward(b.views) {
		if m := v.roster.Member(id); m != nil {
			return b.lineTo(cmp.Or(m.Node, v.focus))
		}
	}
	return nil
}

// lineTo returns the media link to a node, or nil if it is this node or has no link.
func (b *Branch) lineTo(node store.Place) *link.Link {
	name := linkName(node)
	if i := slices.IndexFunc(b.lines, func(l *link.Link) bool { return l.Node() == name }); i >= 0 {
		return b.lines[i]
	}
	return nil
}
