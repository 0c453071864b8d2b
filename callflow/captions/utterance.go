package captions

import (
	"context"
	"crypto/rand"
	"fmt"
	"time"

	"github.com/conclave-voice/conclave/callflow/captions/recognizer"
	"github.com/conclave-voice/conclave/callflow/events"
	"github.com/conclave-voice/conclave/conference"
	"github.com/conclave-voice/conclave/conference/roster"
	"github.com/conclave-voice/conclave/store"
)

const (
	// interimInterval limits the rate of interim captions, each of which is a message to every page.
	interimInterval = 200 * time.Millisecond
	appendTimeout   = 5 * time.Second
)

// source is one participant in one run of captions. It does not change.
type source struct {
	service     *Service
	room        *conference.Spec
	captions    *roster.Captions
	participant store.ParticipantID
	name        string
}

// begin returns nil for an utterance that must not be recognized.
func (s *source) begin(at *seat) recognizer.Sink {
	hearers := at.caller.Hearers()
	if hearers == nil {
		return nil
	}
	return &utterance{source: s, conference: at.conference, hearers: hearers, tag: rand.Text()[:8]}
}

// utterance publishes the results of one utterance.
type utterance struct {
	*source
	conference store.ConferenceID
	hearers    *conference.Hearers
	tag        string

	lines     int // final results so far
	interimAt time.Time
}

func (u *utterance) Continues() { u.hearers.Update() }

// Done has nothing to do, because the recognizer counts and reports its failures.
func (u *utterance) Done(error) {}

func (u *utterance) Recognized(r recognizer.Result) {
	if !r.Final && time.Since(u.interimAt) < interimInterval {
		return
	}
	id := fmt.Sprintf("%013d-%s-%02d", r.Start.UnixMilli(), u.tag, u.lines) // sorts by time, as store.TranscriptLine needs
	caption := Caption{ID: id, From: u.participant, Name: roster.MaskNumbers(u.name), Text: r.Text, Final: r.Final, At: r.Start}
	u.service.deliver(u.room.CustomerID, caption, u.hearers.ByNode())
	if !r.Final {
		u.interimAt = time.Now()
		return
	}
	u.lines++
	if !u.hearers.Public() {
		return
	}
	line := store.TranscriptLine{
		ID: id, ConferenceID: u.conference, ParticipantID: u.participant, Speaker: u.name, StartedAt: r.Start, EndedAt: r.End, Text: r.Text,
	}
	u.emit(line)
	if u.stored() {
		u.store(line)
	}
}

// stored reports whether the captions have a transcript. A room that forbids recordings has none.
func (s *source) stored() bool { return s.room.Recording.Mode != store.RecordOff }

func (s *source) emit(l store.TranscriptLine) {
	room := s.room
	e := events.Caption{
		ConferenceID: l.ConferenceID, RoomID: room.ID, CustomerID: room.CustomerID, AccountID: room.AccountID, ParticipantID: l.ParticipantID,
		Caller: l.Speaker, Text: l.Text, Language: s.captions.Language, StartedAt: l.StartedAt, EndedAt: l.EndedAt,
	}
	if s.stored() {
		e.TranscriptID = s.captions.Transcript
	}
	s.service.config.Events.Emit(store.EventCaptionAdded, events.About{Customer: room.CustomerID, Account: room.AccountID}, e)
}

func (s *source) store(l store.TranscriptLine) {
	room, c := s.room, s.captions
	transcript := store.Transcript{
		ID: c.Transcript, CustomerID: room.CustomerID, AccountID: room.AccountID, RoomID: room.ID, ConferenceID: c.Conference,
		RoomName: room.Name, Language: c.Language, Retention: room.Recording.Retention, StartedAt: c.Since, StartedBy: c.By,
	}
	ctx, cancel := context.WithTimeout(context.Background(), appendTimeout)
	defer cancel()
	if err := s.service.config.Append(ctx, store.SpokenLine{Transcript: transcript, Line: l}); err != nil {
		s.service.config.Logger.Error("storing a line of a transcript failed", "transcript", c.Transcript, "error", err)
	}
}
