package conference

import (
	"cmp"
	"time"

	"github.com/conclave-voice/conclave/conference/mixer"
	"github.com/conclave-voice/conclave/conference/recording"
	"github.com/conclave-voice/conclave/conference/roster"
	"github.com/conclave-voice/conclave/store"
)

// The focus writes a recording. Other nodes with callers of the conference keep its last seconds in memory. When the focus is
// lost, the next one begins its segment with them. If the next focus has had no callers, one of the others writes these seconds
// as a segment of their own.

// recent buffers the last seconds of a recording that another node writes.
type recent struct {
	*recording.Recent
	of store.RecordingID
	by store.Place // the writing node
}

const (
	// signOfLife is the longest silence of a node that counts as alive.
	signOfLife = 500 * time.Millisecond
	// unwritten is how much of a segment is lost with its node, because it has not written it yet.
	unwritten = 250 * time.Millisecond
)

// remember starts or stops buffering the last seconds, as the focus directs. The lock is held.
func (b *Branch) remember() {
	v, h := b.last(), b.host
	if v.focus == h.config.Place && len(b.views) > 1 {
		return // this node is about to continue it
	}
	rec := v.roster.Recording()
	if b.recent != nil && b.recent.by != v.focus && len(b.views) > 1 {
		if v.roster.Len() == 0 {
			return // the next focus records when its first caller is back
		}
		if before := b.views[len(b.views)-2]; rec.ID == b.recent.of && before.witness(v.focus) == h.config.Place {
			b.writeRecent(before.roster.Recording())
		}
	}
	wanted := rec.On() && v.focus != h.config.Place && h.config.Recorder != nil
	if b.recent != nil && (!wanted || b.recent.of != rec.ID || b.recent.by != v.focus) {
		b.forgetRecent()
	}
	if !wanted || b.recent != nil {
		return
	}
	b.recent = &recent{recording.NewRecent(rec.Tracks), rec.ID, v.focus}
	for id, c := range b.callers {
		b.recent.Track(c.port, id)
	}
	for id, f := range b.remoteSpeakers {
		b.recent.Track(f.port, id)
	}
	b.mixer.SetTap(b.recent)
	h.recents.Store(rec.ID, b)
}

// witness returns the node that writes the audio that the next focus lacks, or zero if it lacks none. Every node picks the same one.
func (v *view) witness(next store.Place) (first store.Place) {
	for _, m := range v.roster.Members() {
		if m.Node == next {
			return store.Place{}
		}
		first = cmp.Or(first, m.Node)
	}
	return first
}

// writeRecent writes the audio since the focus was lost. The segment has the number of the one that it completes. The lock is held.
func (b *Branch) writeRecent(rec roster.Recording) {
	said, missing := b.takeRecent(rec.ID)
	if said == nil {
		return
	}
	h, row := b.host, recordingRow(b.room, rec)
	h.putRecording(row)
	h.recordings.Add(1)
	s := h.config.Recorder.Start(recording.Spec{Recording: row, Number: rec.Segment, Conference: rec.Conference, Before: said, Missing: missing,
		Ended: func(s store.RecordingSegment) {
			defer h.recordings.Done()
			h.putSegment(s)
		}})
	h.putSegment(s.Row())
	s.Stop(store.RecordingMoved)
}

// forgetRecent drops the buffer once it is no longer needed. The lock is held.
func (b *Branch) forgetRecent() {
	if b.recent == nil {
		return
	}
	b.mixer.SetTap(nil)
	b.host.recents.CompareAndDelete(b.recent.of, b)
	b.recent = nil
}

// track assigns a port to a participant in any active recording. The lock is held.
func (b *Branch) track(p *mixer.Port, id store.ParticipantID) {
	switch {
	case b.segment != nil:
		b.segment.Track(p, id)
	case b.recent != nil:
		b.recent.Track(p, id)
	}
}

// recall returns this node's buffered audio of a recording that another node was writing, or nil, and how long that node has been silent.
func (h *Host) recall(id store.RecordingID) (*recording.Recent, time.Duration) {
	found, any := h.recents.Load(id)
	if !any {
		return nil, 0
	}
	b := found.(*Branch)
	b.mu.Lock()
	defer b.mu.Unlock()
	return b.takeRecent(id)
}

// takeRecent is recall with the lock held.
func (b *Branch) takeRecent(id store.RecordingID) (*recording.Recent, time.Duration) {
	r := b.recent
	if r == nil || r.of != id {
		return nil, 0
	}
	b.forgetRecent()
	line, err := b.host.config.Voices.Link(linkName(r.by))
	if err != nil || line.Lost() < signOfLife {
		return nil, 0 // that node is alive, and writes
	}
	return r.Recent, line.Lost() + unwritten
}
