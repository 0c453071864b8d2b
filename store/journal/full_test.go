package journal

import (
	"errors"
	"strings"
	"testing"
	"time"

	"github.com/conclave-voice/conclave/store"
	"github.com/conclave-voice/conclave/store/journal/wal"
)

// fill opens a conference, and appends its records until the journal is full.
func (w *world) fill(c store.Conference) {
	w.Helper()
	w.must(w.journal.OpenConference(w.Context(), c))
	w.gate.short = true // nobody delivers
	defer func() { w.gate.short = false }()
	var err error
	for seq := int64(1); err == nil; seq++ {
		err = w.journal.AppendConferenceEvents(w.Context(), []store.ConferenceEvent{{ConferenceID: c.ID, Seq: seq, At: t0, Kind: strings.Repeat("x", 200)}})
	}
	if !errors.Is(err, wal.ErrFull) {
		w.Fatal(err)
	}
}

// A full journal refuses histories first. Billing records go directly to the store.
func TestFull(t *testing.T) {
	w := newWorld(t)
	w.stop()
	w.config.SegmentBytes, w.config.MaxBytes = 4096, 16<<10
	w.open()
	ctx := t.Context()
	c := w.conference(1)
	w.fill(c)
	var xdrs []store.XDR
	for range 20 {
		p, x := w.stay(c)
		w.must(w.Store.BeginStay(ctx, p, 0))
		xdrs = append(xdrs, x)
	}
	for _, x := range xdrs {
		_, err := w.journal.SettleStay(ctx, x)
		w.must(err)
	}
	told, err := w.Store.ListXDRs(ctx, store.Scope{}, store.XDRFilter{}, store.Page{})
	if err != nil || len(told) == 0 || len(told) == len(xdrs) { // nobody delivers yet
		t.Errorf("%d of %d had no place, %v", len(told), len(xdrs), err)
	}
	w.run()
	w.until(w.empty)
	for _, x := range xdrs {
		if _, err := w.journal.SettleStay(ctx, x); err != nil {
			t.Error(err)
		}
	}
	w.until(w.empty)
	if n := w.xdrs(); n != len(xdrs) {
		t.Errorf("%d records", n)
	}
}

// Calls are refused before records are lost: a journal that is filling up takes no new
// stays, while those that have begun are still extended and settled.
func TestAccepts(t *testing.T) {
	w := newWorld(t)
	w.stop()
	w.config.SegmentBytes, w.config.MaxBytes = 4096, 32<<10
	w.open()
	ctx := t.Context()
	w.set(true)
	c := w.conference(1)
	w.must(w.journal.OpenConference(ctx, c))
	begun, x := w.stay(c)
	w.must(w.journal.RecordStay(ctx, begun, 1, 0))
	w.must(w.journal.Accepts())
	accepted, err := 0, error(nil)
	for err == nil {
		if w.journal.Accepts() == nil {
			accepted++
		}
		p, _ := w.stay(c)
		err = w.journal.RecordStay(ctx, p, 1, 0)
	}
	if full := w.journal.Accepts(); !errors.Is(err, wal.ErrFull) || !errors.Is(full, wal.ErrFull) || accepted == 0 {
		t.Errorf("after %d: %v, %v", accepted, err, full)
	}
	w.must(w.journal.RecordStay(ctx, begun, 2, 0))
	_, err = w.journal.SettleStay(ctx, x)
	w.must(err)
	w.set(false)
	w.run()
	w.until(w.empty)
	w.must(w.journal.Heartbeat(ctx, "n", 1, t0))
	w.until(func() bool { return w.journal.Accepts() == nil })
}

// A disk that is nearly full takes no new calls, and the error says what to do.
func TestAcceptsWithLittleRoom(t *testing.T) {
	w := newWorld(t)
	w.stop()
	w.config.MinFree = 1 << 60
	w.open()
	if err := w.journal.Accepts(); !errors.Is(err, wal.ErrFull) || !strings.Contains(err.Error(), w.config.Dir) || !strings.Contains(err.Error(), "free some disk space") {
		t.Errorf("%v", err)
	}
}

// If an append fails, the record goes directly to the store, unless a prerequisite is queued: the disk may not have it after a restart.
func TestFailedAppendsGoToTheStore(t *testing.T) {
	w := newWorld(t)
	w.stop()
	w.config.SegmentBytes, w.config.MaxBytes = 4096, 16<<10
	w.open()
	ctx := t.Context()
	before := store.Call{ID: store.NewCallID(), SIPCallID: "x", Direction: "in", Transport: "udp", Node: store.Place{Site: "a", Node: "n"}, StartedAt: t0}
	w.must(w.journal.PutCall(ctx, before)) // nobody delivers yet
	w.fill(w.conference(1))

	call := before
	call.ID = store.NewCallID()
	w.must(w.journal.PutCall(ctx, call))
	if _, _, err := w.Store.Call(ctx, store.Scope{}, call.ID); err != nil {
		t.Errorf("told the store: %v", err)
	}
	w.gate.short = true
	if err := w.journal.PutCall(ctx, before); !errors.Is(err, errBehind) || store.Answered(err) {
		t.Errorf("while an older record waits: %v", err)
	}
	w.gate.short = false
	w.run()
	w.until(w.empty)
	if _, _, err := w.Store.Call(ctx, store.Scope{}, before.ID); err != nil {
		t.Error(err)
	}
}

// One write has events of several conferences. Refused ones do not affect the others, even with a full disk.
func TestEventsOfSeveralConferences(t *testing.T) {
	for _, full := range []bool{false, true} {
		w := newWorld(t)
		w.stop()
		w.config.SegmentBytes, w.config.MaxBytes = 4096, 16<<10
		w.open()
		ctx := t.Context()
		known := w.conference(1)
		w.must(w.Store.OpenConference(ctx, known))
		if full {
			w.fill(w.conference(2))
		}
		var events []store.ConferenceEvent
		for i, id := range []store.ConferenceID{store.NewConferenceID(), known.ID, store.NewConferenceID(), known.ID} {
			events = append(events, store.ConferenceEvent{ConferenceID: id, Seq: int64(i + 1), At: t0, Kind: "joined"})
		}
		if err := w.journal.AppendConferenceEvents(ctx, events); !store.Answered(err) || (err != nil) != full {
			t.Errorf("full %v: %v", full, err)
		}
		w.run()
		w.until(w.empty)
		if kept, err := w.Store.ConferenceEvents(ctx, store.Scope{}, known.ID, time.Time{}); err != nil || len(kept) != 2 {
			t.Errorf("full %v: %d of 2 events, %v", full, len(kept), err)
		}
	}
}
