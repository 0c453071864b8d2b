package conference

import (
	"slices"
	"strconv"

	"github.com/conclave-voice/conclave/conference/mixer"
	"github.com/conclave-voice/conclave/conference/roster"
	"github.com/conclave-voice/conclave/media/link"
	"github.com/conclave-voice/conclave/store"
)

// routing maps breakout rooms and language channels to the mixer's buses and to media links. The branch's lock guards it.
type routing struct {
	channels []string                        // languages, by the index of their bus; a later conference may add others
	lines    map[roster.GroupID][]*link.Link // to the other nodes that need a breakout room's voices
}

// audienceOf names who hears a participant that does not whisper. It is empty for the main room. The name is part of the voice's
// name on media links, so a voice is heard only if the nodes of speaker and listener agree on it.
func audienceOf(m roster.Mode) string {
	switch {
	case m.Whisper.To != "":
		return ""
	case m.Broadcasts:
		return "all rooms"
	case m.Group != 0:
		return "room " + strconv.FormatInt(int64(m.Group), 10)
	}
	return m.Interprets
}

// buses returns the bus that a participant speaks into, and the one that it hears.
func (r *routing) buses(m roster.Mode) (into, from mixer.Bus) {
	into = mixer.Group(uint8(m.Group.Number()))
	from = into
	if m.Listens != "" {
		from = r.channel(m.Listens)
	}
	switch {
	case m.Whisper.To != "":
		into = mixer.Main // unused
	case m.Broadcasts:
		into = mixer.Everywhere
	case m.Interprets != "":
		into = r.channel(m.Interprets)
	}
	return into, from
}

func (r *routing) channel(language string) mixer.Bus {
	i := slices.Index(r.channels, language)
	if i < 0 {
		if len(r.channels) == mixer.MaxChannels { // the room's languages were replaced before each of dozens of failovers
			r.channels = r.channels[:mixer.MaxChannels-1]
		}
		i, r.channels = len(r.channels), append(r.channels, language)
	}
	return mixer.Channel(i)
}

// addLink records that a node needs a room's audio. line is nil for this node.
func (r *routing) addLink(room roster.GroupID, line *link.Link) {
	if room == 0 || line == nil || slices.Contains(r.lines[room], line) {
		return
	}
	if r.lines == nil {
		r.lines = map[roster.GroupID][]*link.Link{}
	}
	r.lines[room] = append(r.lines[room], line)
}

// trackChannels gives each language channel a track, if the recording has tracks. The lock is held.
func (b *Branch) trackChannels() {
	r := b.last().roster
	if !r.Recording().Tracks || b.segment == nil && b.recent == nil {
		return
	}
	for _, language := range r.Languages() {
		b.track(b.mixer.Outlet(b.routing.channel(language)), store.ParticipantID("language-"+language))
	}
}
