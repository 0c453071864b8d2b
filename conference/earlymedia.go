package conference

import (
	"fmt"
	"time"

	"github.com/conclave-voice/conclave/conference/mixer"
	"github.com/conclave-voice/conclave/media/link"
	"github.com/conclave-voice/conclave/store"
)

// A callee's early media replaces the ringback tone of a bridge while it lasts. The callee is no participant before its answer, so the
// roster, the history and the recording know nothing of it, and it hears nobody.

// Audience is a node's reply to an offer of early media.
type Audience struct {
	// Listens is set if the node mixes a caller of the room, and now expects the audio.
	Listens bool `json:"Listens,omitempty"`
	// Others are the nodes that may mix further callers, as far as it knows.
	Others []store.Place `json:"Others,omitempty"`
}

// EarlyMediaStream returns the name of a call's early media on a media link.
func EarlyMediaStream(call store.CallID) string { return "early media of " + string(call) }

// PlayEarlyMedia takes the early media of a call that this node makes for a room.
func (h *Host) PlayEarlyMedia(room store.RoomID, call store.CallID, audio mixer.Feed) Audience {
	return h.takeEarlyMedia(room, earlySource{h.config.Place, call}, func() earlyMedia { return earlyMedia{feed: audio} })
}

// ExpectEarlyMedia is PlayEarlyMedia for a call of another node, which sends the audio over a media link.
func (h *Host) ExpectEarlyMedia(from store.Place, room store.RoomID, call store.CallID) (Audience, error) {
	hub := h.config.Voices
	if hub == nil {
		return Audience{}, nil
	}
	line, err := hub.Link(linkName(from))
	if err != nil {
		return Audience{}, fmt.Errorf("open a media link for early media: %w", err)
	}
	return h.takeEarlyMedia(room, earlySource{from, call}, func() earlyMedia {
		voice := hub.Expect(EarlyMediaStream(call), line, func() {})
		return earlyMedia{feed: linkFeed{voice}, voice: voice}
	}), nil
}

// takeEarlyMedia gives the audio to one branch only, since reading consumes it.
func (h *Host) takeEarlyMedia(room store.RoomID, source earlySource, open func() earlyMedia) (a Audience) {
	var branches []*Branch
	for _, f := range h.followed(room) {
		branches, a.Others = append(branches, f.branch), append(a.Others, f.view.focus)
	}
	for _, c := range h.Conferences() {
		if c.row.RoomID == room {
			branches = append(branches, c.mixing())
		}
	}
	a.Others = append(a.Others, h.Mixers(room)...)
	for _, b := range branches {
		a.Listens = a.Listens || b.playEarlyMedia(source, open)
	}
	return a
}

// playEarlyMedia reports whether the branch has a caller to hear it. The latest call wins.
func (b *Branch) playEarlyMedia(source earlySource, open func() earlyMedia) bool {
	b.mu.Lock()
	defer b.mu.Unlock()
	if !b.policy.Ringback || len(b.callers) == 0 || b.uses == 0 {
		return false
	}
	if b.early.source != source {
		b.early.close()
		b.early = open()
		b.early.source = source
		b.mixer.SetFeed(b.early.feed)
	}
	return true
}

// EarlyCallee returns the call whose early media the caller may be hearing, and its node. It returns false if the caller is not alone.
func (c *Caller) EarlyCallee() (node store.Place, call store.CallID, found bool) {
	b := c.branch
	b.mu.Lock()
	defer b.mu.Unlock()
	return b.early.source.node, b.early.source.call, b.early.source.call != "" && c.view.roster.Len() == 1
}

// earlySource is a call, and the node that makes it.
type earlySource struct {
	node store.Place
	call store.CallID
}

// earlyMedia is the audio that a branch was offered last. It needs no end: its feed runs dry when the call stops ringing.
type earlyMedia struct {
	source earlySource
	feed   mixer.Feed
	voice  *link.Voice // nil unless another node makes the call
}

func (e *earlyMedia) close() {
	if e.voice != nil {
		e.voice.Close()
	}
}

// linkFeed is a mixer.Feed from another node.
type linkFeed struct{ voice *link.Voice }

func (f linkFeed) Read(pcm []int16, now time.Duration) int {
	n, _, _ := f.voice.Read(pcm, now, false)
	return n
}
