package roster

import (
	"time"

	"github.com/conclave-voice/conclave/store"
)

// Recording is the state of the active recording that another node needs to continue it. The zero value means no recording.
type Recording struct {
	ID         store.RecordingID     `json:"id"`
	Conference store.ConferenceID    `json:"conference"` // in which it started
	Segment    int                   `json:"segment"`    // the current segment, from 1
	Format     store.RecordingFormat `json:"format"`
	Tracks     bool                  `json:"tracks,omitempty"`
	Silent     bool                  `json:"silent,omitempty"` // it is not announced
	Since      int64                 `json:"since"`            // µs since 1970
	By         string                `json:"by,omitempty"`     // who started it
	Name       string                `json:"name,omitempty"`   // empty: that of the room
	Call       RecordedCall          `json:"call,omitzero"`
}

// On reports whether a recording is active.
func (r Recording) On() bool { return r.ID != "" }

// Recording returns the active recording, or the zero Recording.
func (r *Roster) Recording() Recording { return r.recording.Get() }

// StartRecording starts rec, and fills in its Segment, Since and By. It does nothing if a recording is active. It returns
// ErrForbidden unless a moderator or the API asks, and ErrNoRecording if the room's settings disable recording.
func (r *Roster) StartRecording(now time.Time, rec Recording, by By) ([]Event, error) {
	return r.moderate(now, by, func(s *step) error {
		if r.settings.Record == store.RecordOff {
			return ErrNoRecording
		}
		s.startRecording(rec)
		return nil
	})
}

// RecordAlways starts the recording of a room that is always recorded, unless everybody waits for a moderator or in the lobby. It does
// not restart one that has ended, because that was deliberate or a disk failure.
func (r *Roster) RecordAlways(now time.Time, rec Recording) []Event {
	if r.ended || r.settings.Record != store.RecordAlways || r.recorded != "" || !r.open || r.Present() == 0 {
		return nil
	}
	s := r.step(now, By{})
	s.startRecording(rec)
	return s.events
}

func (s *step) startRecording(rec Recording) {
	if s.r.Recording().On() {
		return
	}
	rec.Segment, rec.Since, rec.By = 1, s.now.UnixMicro(), s.by.String()
	s.emit(Event{Kind: RecordingStarted, Recording: &rec})
}

// StopRecording stops the active recording, if any. In a room that is always recorded, only the API may do so.
func (r *Roster) StopRecording(now time.Time, by By) ([]Event, error) {
	return r.moderate(now, by, func(s *step) error {
		if !r.Recording().On() {
			return nil
		}
		if r.settings.Record == store.RecordAlways && by.API == "" {
			return ErrForbidden
		}
		s.stopRecording(RecordingStopped, store.RecordingStopped)
		return nil
	})
}

// EndRecording ends the active recording, if any, before the participants leave for a conference that does not continue it.
func (r *Roster) EndRecording(now time.Time) []Event {
	if r.ended || !r.Recording().On() {
		return nil
	}
	s := r.step(now, By{})
	s.stopRecording(RecordingStopped, store.RecordingEnded)
	return s.events
}

func (s *step) stopRecording(kind Kind, why store.RecordingEnd) {
	rec := s.r.Recording()
	s.emit(Event{Kind: kind, Recording: &rec, Reason: why})
}

// RecordingLost records that a recording has failed. It ignores a segment that is not the current one.
func (r *Roster) RecordingLost(now time.Time, id store.RecordingID, segment int, why store.RecordingEnd) []Event {
	if r.ended || r.Recording().ID != id || r.Recording().Segment != segment {
		return nil
	}
	s := r.step(now, By{})
	s.stopRecording(RecordingFailed, why)
	return s.events
}

// NextSegment continues the recording in a new segment.
func (r *Roster) NextSegment(now time.Time) []Event {
	if r.ended || !r.Recording().On() {
		return nil
	}
	s := r.step(now, By{})
	s.nextSegment(r.Recording())
	return s.events
}

// nextSegment continues a recording, of this conference or of a lost one that it replaces.
func (s *step) nextSegment(rec Recording) {
	rec.Segment++
	s.emit(Event{Kind: RecordingResumed, Recording: &rec})
}
