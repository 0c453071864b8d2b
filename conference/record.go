package conference

import (
	"cmp"
	"context"
	"errors"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/conclave-voice/conclave/conference/recording"
	"github.com/conclave-voice/conclave/conference/roster"
	"github.com/conclave-voice/conclave/media/prompt"
	"github.com/conclave-voice/conclave/store"
	"github.com/conclave-voice/conclave/store/outbox"
)

// ErrNoRecorder means that recording is disabled on this node.
var ErrNoRecorder = errors.New("recording is disabled on this node")

// Recorder writes recordings. recording.Recorder implements it.
type Recorder interface {
	// Check returns an error if the format cannot be written.
	Check(f store.RecordingFormat) error
	Start(recording.Spec) *recording.Segment
}

// RecordingOptions override the room's settings for one recording. Zero fields keep the room's setting.
type RecordingOptions struct {
	Format store.RecordingFormat `json:"Format,omitempty"`
	Tracks *bool                 `json:"Tracks,omitempty"`
}

// newRecordingAs returns a recording whose options override the room's settings. The errors are ErrNoRecorder and recording.ErrNoOpus.
func (c *Conference) newRecordingAs(o RecordingOptions) (roster.Recording, error) {
	rec := c.newRecording()
	rec.Format = cmp.Or(o.Format, rec.Format)
	if o.Tracks != nil {
		rec.Tracks = *o.Tracks
	}
	if c.host.config.Recorder == nil {
		return rec, ErrNoRecorder
	}
	return rec, c.host.config.Recorder.Check(rec.Format)
}

// newRecording returns a recording with the room's settings.
func (c *Conference) newRecording() roster.Recording {
	s := c.room.Recording
	format := cmp.Or(s.Format, store.FormatWAV)
	return roster.Recording{ID: store.NewRecordingID(), Conference: c.row.ID, Format: format, Tracks: s.Tracks, Silent: s.Silent}
}

// recordAfterWaiting starts the recording of a room that is always recorded, if events let a waiting guest in. The lock is held.
func (c *Conference) recordAfterWaiting(now time.Time, events []roster.Event) []roster.Event {
	letsIn := func(e roster.Event) bool { return e.Kind == roster.Opened || e.Kind == roster.Admitted }
	if c.host.config.Recorder == nil || !slices.ContainsFunc(events, letsIn) {
		return nil
	}
	return c.roster.RecordAlways(now, c.newRecording())
}

// recordingName names the present parties of a bridge, or is "" if the room's name still holds. A focus does not know of the transfers at
// an earlier one. The lock is held.
func (c *Conference) recordingName() string {
	if !c.policy.TwoParty || c.transfer == nil && !c.moved {
		return ""
	}
	var names []string
	for _, m := range c.roster.Members() {
		if m.Role == store.RoleModerator { // the caller, which may have rejoined last
			names = slices.Insert(names, 0, m.Caller)
		} else {
			names = append(names, m.Caller)
		}
	}
	return strings.Join(names, " to ")
}

// The default keys are shared by all rooms, and never changed.
var (
	defaultKeys              = store.DefaultKeys()
	defaultKeysWithoutRecord = withoutRecord(defaultKeys)
)

// keysOfRoom returns a room's keys, without the recording key if moderators cannot use it.
func keysOfRoom(r Spec) map[string]store.Action {
	onDemand := r.Recording.Mode == store.RecordOnDemand
	switch {
	case r.Keys == nil && onDemand:
		return defaultKeys
	case r.Keys == nil:
		return defaultKeysWithoutRecord
	case onDemand:
		return r.Keys
	}
	return withoutRecord(r.Keys)
}

func withoutRecord(keys map[string]store.Action) map[string]store.Action {
	keys = maps.Clone(keys)
	maps.DeleteFunc(keys, func(_ string, a store.Action) bool { return a == store.ActionRecord })
	return keys
}

// carryRecording applies an event to the recording. The lock is held.
func (c *Conference) carryRecording(e roster.Event) {
	switch e.Kind {
	case roster.RecordingStarted, roster.RecordingResumed:
		if c.host.config.Recorder != nil {
			c.beginSegment(*e.Recording)
		}
	case roster.RecordingStopped, roster.RecordingFailed:
		c.stopSegment(e.Reason)
		row := recordingRow(c.room, *e.Recording)
		row.StoppedAt, row.StoppedBy, row.Reason = e.At, e.By, e.Reason
		c.host.putRecording(row)
	}
}

// recordingRow returns a recording's row for the store.
func recordingRow(room *Spec, rec roster.Recording) store.Recording {
	return store.Recording{ID: rec.ID, CustomerID: room.CustomerID, RoomID: room.ID, ConferenceID: rec.Conference,
		RoomName: cmp.Or(rec.Name, room.Name), Format: rec.Format, Tracks: rec.Tracks, Announced: !rec.Silent,
		Retention: cmp.Or(rec.Call.Retention, room.Recording.Retention), StartedAt: time.UnixMicro(rec.Since).UTC(), StartedBy: rec.By,
		Call: room.Root.Call, Users: rec.Call.Users}
}

// beginSegment starts a new segment, and ends the current one. The lock is held.
func (c *Conference) beginSegment(rec roster.Recording) {
	h, row := c.host, recordingRow(c.room, rec)
	h.putRecording(row)
	h.recordings.Add(1)
	before := c.segment
	recent, missing := h.recall(rec.ID)
	c.segment = h.config.Recorder.Start(recording.Spec{Recording: row, Number: rec.Segment, Conference: c.row.ID, Before: recent, Missing: missing,
		Name: c.branch.rosterName,
		Ended: func(s store.RecordingSegment) {
			defer h.recordings.Done()
			c.segmentEnded(rec, s)
		}})
	h.putSegment(c.segment.Row())
	if !c.hasLostBranch() {
		c.branch.recordBy(c.segment)
	}
	if before != nil {
		before.Stop(store.RecordingFull)
	}
}

// stopSegment ends the current segment, if any. The lock is held.
func (c *Conference) stopSegment(why store.RecordingEnd) {
	if c.segment == nil {
		return
	}
	if !c.hasLostBranch() {
		c.branch.recordBy(nil)
	}
	c.segment.Stop(why)
	c.segment = nil
}

// recordBy writes the audio to a segment from now on; nil stops it.
func (b *Branch) recordBy(s *recording.Segment) {
	b.mu.Lock()
	defer b.mu.Unlock()
	b.forgetRecent()
	b.recordVideo(s)
	b.segment = s
	if s == nil {
		b.mixer.SetTap(nil)
		return
	}
	for id, c := range b.callers {
		s.Track(c.port, id)
	}
	for id, f := range b.remoteSpeakers {
		s.Track(f.port, id)
	}
	b.trackChannels()
	b.mixer.SetTap(s)
}

// segmentEnded stores a segment's outcome. If it ended by itself, the participants are notified.
func (c *Conference) segmentEnded(rec roster.Recording, s store.RecordingSegment) {
	c.host.putSegment(s)
	switch s.Reason {
	case store.RecordingDiskFull, store.RecordingTooSlow, store.RecordingFailed:
		_ = c.command(func(r *roster.Roster, now time.Time) ([]roster.Event, error) { // ended: nobody is left to notify
			return r.RecordingLost(now, rec.ID, rec.Segment, s.Reason), nil
		})
	}
}

func (h *Host) putRecording(r store.Recording) {
	h.outbox.Put(outbox.Write{What: "recording " + string(r.ID),
		Do: func(ctx context.Context) error { return h.config.Store.PutRecording(ctx, r) }})
}

func (h *Host) putSegment(s store.RecordingSegment) {
	h.outbox.Put(outbox.Write{What: "segment of recording " + string(s.RecordingID),
		Do: func(ctx context.Context) error { return h.config.Store.PutSegment(ctx, s) }})
}

// recordingsTime is how long a stopping Host waits for files to be finished, so that it can store their outcome.
const recordingsTime = 5 * time.Second

// awaitRecordings waits until no segment is being written, or times out.
func (h *Host) awaitRecordings() {
	done := make(chan struct{})
	go func() { // ends with the last segment, or with the process if the disk hangs
		h.recordings.Wait()
		close(done)
	}()
	timer := time.NewTimer(recordingsTime) // real time: it is a real disk
	defer timer.Stop()
	select {
	case <-done:
	case <-timer.C:
		h.config.Logger.Error("timeout waiting for recordings at shutdown; they are finalized at the next start")
	}
}

// soundRecording announces the start or end of a recording. The lock is held.
func (b *Branch) soundRecording(e roster.Event) {
	if e.Recording.Silent {
		return
	}
	switch e.Kind {
	case roster.RecordingStarted:
		// A caller's own prompts drown an announcement to all, so announceRecording queues one behind them.
		if b.policy.Announce && e.Recording.By == "" { // it starts by itself, just when the callers are greeted
			return
		}
		for id, c := range b.callers {
			m := b.mode(id)
			drowned := b.policy.Announce && !m.Whisper.Private && c.port.Playing()
			c.recordingAnnounced = m.Hears && !drowned
		}
		b.playToAll(b.announce.say(recordingPrompt(*e.Recording, prompt.RecordingStarted))...)
	case roster.RecordingStopped, roster.RecordingFailed:
		if b.last().roster.Programs() > 0 {
			return // they keep hearing
		}
		if e.Reason != store.RecordingEnded {
			b.playToAll(b.announce.say(prompt.RecordingStopped)...)
		}
		for _, c := range b.callers {
			c.recordingAnnounced = false
		}
	}
}

// announceRecording plays the recording announcement to a caller who has missed it by joining later, waiting for the moderator, or being
// on hold. The lock is held.
func (c *Caller) announceRecording() {
	r := c.view.roster
	if rec := r.Recording(); (!rec.On() || rec.Silent) && r.Programs() == 0 || c.recordingAnnounced || !r.Mode(c.id).Hears ||
		r.Member(c.id).Program {
		return
	}
	c.recordingAnnounced = true
	c.say(recordingPrompt(r.Recording(), prompt.IsRecorded))
}
