package contract

import (
	"errors"
	"fmt"
	"time"

	"github.com/conclave-voice/conclave/store"
)

var transcriptTests = []test{
	{"TranscriptsAreReadBack", testTranscripts},
	{"TranscriptsAreRemovedForGood", testTranscriptRemoved},
	{"TranscriptsExpire", testTranscriptsExpire},
}

func transcriptOf(c store.Conference) store.Transcript {
	return store.Transcript{ID: store.NewTranscriptID(), CustomerID: c.CustomerID, AccountID: c.AccountID, RoomID: c.RoomID,
		ConferenceID: c.ID, RoomName: c.RoomName, Language: "de", StartedAt: t0, StartedBy: "api:desk"}
}

// spoken returns a line that ends in the given second of a transcript.
func spoken(t store.Transcript, c store.Conference, second int, text string) store.SpokenLine {
	end := t0.Add(time.Duration(second) * time.Second)
	return store.SpokenLine{Transcript: t, Line: store.TranscriptLine{ID: fmt.Sprintf("%03d", second), ConferenceID: c.ID,
		ParticipantID: "p", Speaker: "Ann", StartedAt: end.Add(-time.Second), EndedAt: end, Text: text}}
}

func (f *fixture) speak(lines ...store.SpokenLine) {
	f.Helper()
	f.must(f.s.Deliver(f.Context(), store.Batch{Spoken: lines}))
}

func testTranscripts(f *fixture) {
	ctx := f.Context()
	c, moved := f.open("a"), f.open("b")
	t := transcriptOf(c)
	first, second, third := spoken(t, c, 1, "Das BUDGET für März"), spoken(t, c, 2, "100%"), spoken(t, moved, 3, "Übermorgen")
	f.speak(third, second, second)
	f.speak(first, second)
	t.EndedAt = third.Line.EndedAt
	kept, err := f.s.Transcript(ctx, f.own, t.ID)
	f.equal(kept, err, t)
	lines, err := f.s.TranscriptLines(ctx, f.own, t.ID, store.Page{})
	f.equal(lines, err, []store.TranscriptLine{first.Line, second.Line, third.Line})
	lines, err = f.s.TranscriptLines(ctx, f.own, t.ID, store.Page{Search: store.NewSearch("budget")})
	f.equal(lines, err, []store.TranscriptLine{first.Line})

	for _, q := range []struct {
		scope  store.Scope
		filter store.TranscriptFilter
		search string
		found  int
	}{
		{f.own, store.TranscriptFilter{ConferenceID: moved.ID}, "", 1},
		{f.own, store.TranscriptFilter{RoomID: moved.RoomID}, "", 0},
		{f.own, store.TranscriptFilter{SearchLines: true}, "übermorgen", 1},
		{f.own, store.TranscriptFilter{SearchLines: true}, "1%", 0},
		{f.own, store.TranscriptFilter{SearchLines: true}, first.Line.Speaker, 1},
		{f.own, store.TranscriptFilter{}, first.Line.Speaker, 0},
		{f.own, store.TranscriptFilter{}, "übermorgen", 0},
		{store.Scope{CustomerID: c.CustomerID, AccountID: c.AccountID}, store.TranscriptFilter{}, "", 1},
		{store.Scope{CustomerID: c.CustomerID, AccountID: store.NewAccountID()}, store.TranscriptFilter{}, "", 0},
		{store.Scope{CustomerID: store.NewCustomerID()}, store.TranscriptFilter{SearchLines: true}, "übermorgen", 0},
	} {
		list, err := f.s.ListTranscripts(ctx, q.scope, q.filter, store.Page{Search: store.NewSearch(q.search)})
		if err != nil || len(list) != q.found {
			f.Errorf("%+v: %+v, %v", q, list, err)
		}
	}
	stranger := store.Scope{CustomerID: store.NewCustomerID()}
	if _, err := f.s.TranscriptLines(ctx, stranger, t.ID, store.Page{}); !errors.Is(err, store.ErrNotFound) {
		f.Errorf("another customer reads the lines: %v", err)
	}
	if err := f.s.RemoveTranscript(ctx, stranger, t.ID, t0); !errors.Is(err, store.ErrNotFound) {
		f.Errorf("another customer removes it: %v", err)
	}
}

func testTranscriptRemoved(f *fixture) {
	ctx, c := f.Context(), f.open("a")
	t := transcriptOf(c)
	f.speak(spoken(t, c, 1, "secret"))
	f.must(f.s.RemoveTranscript(ctx, f.own, t.ID, t0))
	f.speak(spoken(t, c, 1, "secret"), spoken(t, c, 2, "late"))
	if _, err := f.s.TranscriptLines(ctx, f.own, t.ID, store.Page{}); !errors.Is(err, store.ErrNotFound) {
		f.Errorf("a removed transcript is back: %v", err)
	}
}

func testTranscriptsExpire(f *fixture) {
	ctx, c := f.Context(), f.open("a")
	short, standard := transcriptOf(c), transcriptOf(c)
	short.Retention = 1
	f.speak(spoken(short, c, 1, "a"), spoken(standard, c, 1, "b"))
	for _, step := range []struct {
		after, standard time.Duration
		left            int
	}{{day, 30 * day, 2}, {day + time.Second, 30 * day, 1}, {365 * day, 0, 1}, {31 * day, 30 * day, 0}} {
		_, err := f.s.ExpireTranscripts(ctx, t0.Add(step.after), step.standard)
		f.must(err)
		if list, err := f.s.ListTranscripts(ctx, f.own, store.TranscriptFilter{}, store.Page{}); err != nil || len(list) != step.left {
			f.Errorf("%+v: %+v, %v", step, list, err)
		}
	}
}
