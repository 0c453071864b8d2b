package conference

import (
	"cmp"
	"errors"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/conclave-voice/conclave/conference/roster"
	"github.com/conclave-voice/conclave/internal/fault"
	"github.com/conclave-voice/conclave/media/prompt"
	"github.com/conclave-voice/conclave/store"
)

// The refusals of captions.
var (
	ErrNoRecognizer = errors.New("this node has no speech recognizer")
	ErrNoCaptions   = errors.New("captions are disabled in the room's settings")
)

// CaptionMode returns when a room's conferences have captions. An ad-hoc conference has no settings, and gets them on request.
func CaptionMode(room *Spec) store.CaptionMode {
	if p := PolicyOf(*room); p.AppControlled && !p.TwoParty {
		return store.CaptionsOnDemand
	}
	return room.Captions
}

// CheckCaptions returns ErrNoRecognizer if this node cannot start captions.
func (h *Host) CheckCaptions() error {
	if !h.config.Recognizes {
		return ErrNoRecognizer
	}
	return nil
}

// decideCaptions executes SetCaptions. The lock is held.
func (c *Conference) decideCaptions(r *roster.Roster, now time.Time, k Command) ([]roster.Event, error) {
	switch mode := CaptionMode(c.room); {
	case !k.On && mode == store.CaptionsAlways && k.By.API == "":
		return nil, roster.ErrForbidden
	case !k.On:
		return r.StopCaptions(now, k.By)
	case mode == store.CaptionsOff:
		return nil, ErrNoCaptions
	}
	if err := c.host.CheckCaptions(); err != nil {
		return nil, err
	}
	var stopped []roster.Event
	if running := r.Captions(); running != nil && k.Language != "" && !strings.EqualFold(k.Language, running.Language) {
		var err error
		if stopped, err = r.StopCaptions(now, k.By); err != nil {
			return nil, err
		}
	}
	started, err := r.StartCaptions(now, c.newCaptions(k.Language), k.By)
	return append(stopped, started...), err
}

// captionAlways starts the captions of a room that always has them. The lock is held.
func (c *Conference) captionAlways(r *roster.Roster, now time.Time) []roster.Event {
	if c.room.Captions != store.CaptionsAlways {
		return nil
	}
	if err := c.host.CheckCaptions(); err != nil {
		if missed := c.host.config.CaptionsMissed; missed != nil {
			missed()
		}
		if r.Len() == 1 {
			c.host.config.Logger.Warn("the conference starts without its captions", "room", c.room.ID, "error", err)
		}
		return nil
	}
	return r.CaptionAlways(now, c.newCaptions(""))
}

func (c *Conference) newCaptions(language string) roster.Captions {
	return roster.Captions{Transcript: store.NewTranscriptID(), Conference: c.row.ID, Language: cmp.Or(language, c.branch.announce.language, "en")}
}

// soundCaptions announces that captions start or stop. The lock is held.
func (b *Branch) soundCaptions(started bool) {
	if b.room.Recording.Silent {
		return
	}
	words := prompt.CaptionsStopped
	if started {
		words = prompt.CaptionsStarted
	}
	b.playToAll(b.announce.say(words)...)
	for id, c := range b.callers {
		c.captionsAnnounced = started && b.mode(id).Hears
	}
}

// announceCaptions announces the captions to a caller who has missed their start. The lock is held.
func (c *Caller) announceCaptions() {
	r := c.view.roster
	if r.Captions() != nil && !c.captionsAnnounced && !c.branch.room.Recording.Silent && r.Mode(c.id).Hears {
		c.captionsAnnounced = true
		c.say(prompt.IsTranscribed)
	}
}

// Captioned reports whether the caller's speech would be captioned now: captions are running, and it can be heard openly. An
// interpreter is not, because it speaks another language.
func (c *Caller) Captioned() bool {
	c.branch.mu.Lock()
	defer c.branch.mu.Unlock()
	return c.branch.captioned(c.id)
}

// captioned is Caller.Captioned with the lock held.
func (b *Branch) captioned(id store.ParticipantID) bool {
	c := b.callers[id]
	for _, v := range slices.Backward(b.views) { // as in Branch.mode
		if c != nil && v.roster.Member(id) != nil {
			mode := b.modeOf(c)
			return v.roster.Captions() != nil && mode.Speaks && !mode.Whisper && b.mode(id).Interprets == ""
		}
	}
	return false
}

// Hearers are the participants who have heard all of an utterance so far, and its speaker. Only they may read it. Its text comes
// later than its audio, so the roster at that time cannot decide. Any goroutine may use it.
type Hearers struct {
	branch  *Branch
	speaker store.ParticipantID

	// Guarded by the branch's lock.
	nodes   map[store.ParticipantID]store.Place
	inGroup bool   // some of it was for a breakout room only
	version uint32 // of the branch, at the last update
}

// Hearers begins an utterance of the caller. It returns nil unless the caller is Captioned.
func (c *Caller) Hearers() *Hearers {
	b := c.branch
	b.mu.Lock()
	defer b.mu.Unlock()
	if !b.captioned(c.id) {
		return nil
	}
	return &Hearers{branch: b, speaker: c.id, nodes: b.hearersOf(c.id), inGroup: b.speaksInGroup(c.id), version: b.version}
}

// Update drops those who no longer hear the speaker. Call it for each frame of the utterance.
func (h *Hearers) Update() {
	b := h.branch
	b.mu.Lock()
	defer b.mu.Unlock()
	if h.version == b.version || !b.captioned(h.speaker) { // the mixer has ended the utterance
		return
	}
	current := b.hearersOf(h.speaker)
	maps.DeleteFunc(current, func(id store.ParticipantID, _ store.Place) bool {
		_, heard := h.nodes[id]
		return !heard
	})
	h.nodes, h.inGroup, h.version = current, h.inGroup || b.speaksInGroup(h.speaker), b.version
}

// Public reports whether the main room has heard the utterance. Only then may it be stored or published, as with a recording.
func (h *Hearers) Public() bool {
	h.branch.mu.Lock()
	defer h.branch.mu.Unlock()
	return !h.inGroup
}

func (b *Branch) speaksInGroup(id store.ParticipantID) bool {
	m := b.mode(id)
	return m.Group != 0 && !m.Broadcasts
}

// ByNode returns them by the node that mixes them.
func (h *Hearers) ByNode() map[store.Place][]store.ParticipantID {
	h.branch.mu.Lock()
	defer h.branch.mu.Unlock()
	byNode := map[store.Place][]store.ParticipantID{}
	for id, node := range h.nodes {
		byNode[node] = append(byNode[node], id)
	}
	return byNode
}

// hearersOf returns a speaker and those who hear it, with their nodes. During a move, the latest roster that has both decides. The
// lock is held.
func (b *Branch) hearersOf(speaker store.ParticipantID) map[store.ParticipantID]store.Place {
	hearers := map[store.ParticipantID]store.Place{}
	for _, v := range b.views { // the latest comes last, and overrides
		hasSpeaker := v.roster.Member(speaker) != nil
		for _, m := range v.roster.Members() {
			_, hears := hearers[m.ID]
			if hasSpeaker {
				hears = m.ID == speaker || v.roster.Hears(m.ID, speaker)
			}
			if hears && b.withinEarshot(m.ID, speaker) || fault.Planted(fault.CaptionOverheard) {
				hearers[m.ID] = cmp.Or(m.Node, v.focus)
			} else {
				delete(hearers, m.ID)
			}
		}
	}
	return hearers
}

// withinEarshot checks the latest modes, which during a move may be newer than any roster that has both. The lock is held.
func (b *Branch) withinEarshot(listener, speaker store.ParticipantID) bool {
	hears, speaks := b.mode(listener), b.mode(speaker)
	return hears.Hears && !hears.Whisper.Private && (speaks.Broadcasts || speaks.Group == hears.Group)
}
