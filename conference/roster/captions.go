package roster

import (
	"time"

	"github.com/conclave-voice/conclave/store"
)

// Captions describes one run of a conference's captions. It is never modified, so all participants' states share one value.
type Captions struct {
	Transcript store.TranscriptID `json:"transcript"` // identifies the run, even if its text is not stored
	Conference store.ConferenceID `json:"conference"` // in which it started
	Language   string             `json:"language"`
	Since      time.Time          `json:"since"`
	By         string             `json:"by,omitempty"`
}

// captionState is a roster's part for captions.
type captionState struct {
	running *Captions
	stopped store.TranscriptID // the last run that was stopped here
}

// Captions returns the running captions, or nil.
func (r *Roster) Captions() *Captions { return r.captions.running }

// StartCaptions starts c, and fills in its Since and By. It does nothing if captions are running. Only moderators and the API may ask.
func (r *Roster) StartCaptions(now time.Time, c Captions, by By) ([]Event, error) {
	return r.moderate(now, by, func(s *step) error {
		s.startCaptions(c)
		return nil
	})
}

// CaptionAlways starts the captions of a room that always has them, unless they have been stopped.
func (r *Roster) CaptionAlways(now time.Time, c Captions) []Event {
	if r.ended || r.captions.stopped != "" {
		return nil
	}
	s := r.step(now, By{})
	s.startCaptions(c)
	return s.events
}

func (s *step) startCaptions(c Captions) {
	if s.r.Captions() == nil {
		c.Since, c.By = s.now, s.by.String()
		s.emit(Event{Kind: CaptionsStarted, Captions: &c})
	}
}

// StopCaptions stops the running captions, if any.
func (r *Roster) StopCaptions(now time.Time, by By) ([]Event, error) {
	return r.moderate(now, by, func(s *step) error {
		if c := r.Captions(); c != nil {
			s.emit(Event{Kind: CaptionsStopped, Captions: c})
		}
		return nil
	})
}

// resumeCaptions continues the captions of the conference that a participant comes from. c may be nil.
func (s *step) resumeCaptions(c *Captions) {
	if c != nil && s.r.Captions() == nil && s.r.captions.stopped < c.Transcript { // ids grow with time
		s.emit(Event{Kind: CaptionsResumed, Captions: c})
	}
}

func (st *captionState) apply(e Event) {
	if e.Kind != CaptionsStopped {
		st.running = e.Captions
	} else if st.running != nil {
		*st = captionState{stopped: st.running.Transcript}
	}
}
