package journal

import (
	"bytes"
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"reflect"
	"slices"
	"time"

	"github.com/conclave-voice/conclave/store"
	"github.com/conclave-voice/conclave/store/money"
)

// body is a record's payload. It is stored as JSON, so that later releases can read it.
type body interface {
	deliver(ctx context.Context, s Store) error
}

// errSuperseded: delivered, but the conference had lost to one of a higher epoch.
var errSuperseded = errors.New("superseded")

// errNoStay: a role is of a stay that the store does not know. The stay may be in the journal of its ingress.
var errNoStay = fmt.Errorf("the stay of the participant: %w", store.ErrNotFound)

type (
	conferenceOpened struct{ Conference store.Conference }
	conferenceClosed store.ConferenceEnd
	conferenceEvents struct{ Events []store.ConferenceEvent }
	roleChanged      store.RoleChange
	participantMoved store.Move
	callPut          struct{ Call store.Call }
	callSteps        struct{ Steps []store.CallStep }
	stayRecorded     struct {
		Participant store.Participant
		Total       money.Amount
		Known       money.Amount // the part reserved in the store
	}
	stayTaken struct {
		Participant store.Participant
		Total       money.Amount
	}
	staySettled struct{ XDR store.XDR }
	stayRefused struct{ Participant store.Participant }
	// stayDiscarded is the form of stayRefused in older releases.
	stayDiscarded     struct{ XDR store.XDR }
	runStarted        struct{ Run store.NodeRun }
	recordingPut      struct{ Recording store.Recording }
	segmentPut        struct{ Segment store.RecordingSegment }
	lineSpoken        store.SpokenLine
	trailEntered      struct{ Entry store.TrailEntry }
	entryPosted       struct{ Entry store.LedgerEntry }
	reservationRaised store.RaisedReservation
	exportBatched     store.ExportBatch
	accountCreated    store.NewAccount
	runBeat           struct {
		Node        string
		Incarnation int64
		At          time.Time
		Steady      time.Duration `json:",omitzero"`
	}
	runStopped struct {
		Node        string
		Incarnation int64
		At          time.Time
	}
)

// deliver records a conference that has lost to another, too: it has taken place, and stays refer to it.
func (b *conferenceOpened) deliver(ctx context.Context, s Store) error {
	var receipt store.Receipt
	err := s.Deliver(ctx, store.Batch{Opened: []store.Conference{b.Conference}, Receipt: &receipt})
	return cmp.Or(err, outcome(b, receipt))
}

func (b *conferenceClosed) deliver(ctx context.Context, s Store) error {
	return s.CloseConference(ctx, b.ID, b.At, b.Reason)
}

func (b *conferenceEvents) deliver(ctx context.Context, s Store) error {
	return s.AppendConferenceEvents(ctx, b.Events)
}

func (b *roleChanged) deliver(ctx context.Context, s Store) error {
	err := s.SetParticipantRole(ctx, b.ID, b.Role, b.Owner)
	if errors.Is(err, store.ErrNotFound) {
		return errNoStay
	}
	return err
}

// deliver ignores a participant who has left meanwhile.
func (b *participantMoved) deliver(ctx context.Context, s Store) error {
	err := s.MoveStay(ctx, store.Move(*b))
	if errors.Is(err, store.ErrNotFound) {
		return nil
	}
	return err
}

func (b *callPut) deliver(ctx context.Context, s Store) error { return s.PutCall(ctx, b.Call) }

func (b *callSteps) deliver(ctx context.Context, s Store) error {
	return s.AppendCallSteps(ctx, b.Steps)
}

func (b *stayRecorded) deliver(ctx context.Context, s Store) error {
	return s.RecordStay(ctx, b.Participant, b.Total)
}

func (b *stayTaken) deliver(ctx context.Context, s Store) error {
	return s.TakeStay(ctx, b.Participant, b.Total)
}

func (b *staySettled) deliver(ctx context.Context, s Store) error {
	_, err := s.SettleStay(ctx, b.XDR)
	return err
}

func (b *reservationRaised) deliver(ctx context.Context, s Store) error {
	return s.Deliver(ctx, store.Batch{Raised: []store.RaisedReservation{store.RaisedReservation(*b)}})
}

func (b *accountCreated) deliver(ctx context.Context, s Store) error {
	return s.RecreateAccount(ctx, store.NewAccount(*b))
}

func (b *entryPosted) deliver(ctx context.Context, s Store) error {
	if err := s.RepostEntry(ctx, b.Entry); err != nil {
		return fmt.Errorf("%s of %s by %s at %s UTC: %w", b.Entry.Kind, b.Entry.Amount, b.Entry.Author, b.Entry.At.UTC().Format(time.DateTime), err)
	}
	return nil
}

func (b *exportBatched) deliver(ctx context.Context, s Store) error {
	return s.RestoreExportBatch(ctx, store.ExportBatch(*b))
}

// deliver: a stay without a conference cannot begin.
func (b *stayRefused) deliver(ctx context.Context, s Store) error {
	err := s.RefuseStay(ctx, b.Participant)
	if errors.Is(err, store.ErrNotFound) {
		return nil
	}
	return err
}

func (b *stayDiscarded) deliver(ctx context.Context, s Store) error {
	_, err := s.SettleStay(ctx, b.XDR)
	if errors.Is(err, store.ErrNotFound) {
		return nil
	}
	return err
}

func (b *runStarted) deliver(ctx context.Context, s Store) error { return s.StartRun(ctx, b.Run) }

func (b *runBeat) deliver(ctx context.Context, s Store) error {
	return s.Deliver(ctx, store.Batch{Beats: []store.NodeRun{b.run()}})
}

func (b *runBeat) run() store.NodeRun {
	return store.NodeRun{Place: store.Place{Node: b.Node}, Incarnation: b.Incarnation, HeartbeatAt: b.At, Steady: b.Steady}
}

func (b *runStopped) deliver(ctx context.Context, s Store) error {
	return s.StopRun(ctx, b.Node, b.Incarnation, b.At)
}

func (b *recordingPut) deliver(ctx context.Context, s Store) error {
	return s.PutRecording(ctx, b.Recording)
}

func (b *segmentPut) deliver(ctx context.Context, s Store) error { return s.PutSegment(ctx, b.Segment) }

func (b *lineSpoken) deliver(ctx context.Context, s Store) error {
	return s.Deliver(ctx, store.Batch{Spoken: []store.SpokenLine{store.SpokenLine(*b)}})
}

func (b *trailEntered) deliver(ctx context.Context, s Store) error {
	return s.PutTrailEntry(ctx, b.Entry)
}

// precedes reports whether b must be delivered before a query that opens a conference or reserves funds in the same room. Histories and
// ends of stays need not be.
func precedes(b body) bool {
	switch b.(type) {
	case *conferenceOpened, *conferenceClosed, *stayRecorded, *stayTaken:
		return true
	}
	return false
}

// endedStay returns the account of a record that releases a stay's seat and money.
func endedStay(b body) (account store.AccountID, ends bool) {
	switch b := b.(type) {
	case *staySettled:
		return b.XDR.AccountID, true
	case *stayRefused:
		return b.Participant.AccountID, true
	}
	return "", false
}

// accountOf returns the account whose row a record writes, if it names one.
func accountOf(b body) store.AccountID {
	switch b := b.(type) {
	case *stayRecorded:
		return b.Participant.AccountID
	case *stayTaken:
		return b.Participant.AccountID
	}
	account, _ := endedStay(b)
	return account
}

// early reports whether the store refused a record because it still lacks another node's row: a stay's conference, or a segment's
// recording.
func early(b body, err error) bool {
	switch b.(type) {
	case *stayRecorded, *stayTaken, *segmentPut:
		return errors.Is(err, store.ErrNotFound)
	}
	return false
}

// kinds are the names of bodies on disk. A name is never given another meaning.
var kinds = map[string]func() body{
	"conference-opened":  func() body { return new(conferenceOpened) },
	"conference-closed":  func() body { return new(conferenceClosed) },
	"conference-events":  func() body { return new(conferenceEvents) },
	"role-changed":       func() body { return new(roleChanged) },
	"participant-moved":  func() body { return new(participantMoved) },
	"call":               func() body { return new(callPut) },
	"call-steps":         func() body { return new(callSteps) },
	"stay-recorded":      func() body { return new(stayRecorded) },
	"stay-taken":         func() body { return new(stayTaken) },
	"stay-settled":       func() body { return new(staySettled) },
	"stay-refused":       func() body { return new(stayRefused) },
	"stay-discarded":     func() body { return new(stayDiscarded) },
	"run-started":        func() body { return new(runStarted) },
	"run-beat":           func() body { return new(runBeat) },
	"run-stopped":        func() body { return new(runStopped) },
	"recording":          func() body { return new(recordingPut) },
	"recording-segment":  func() body { return new(segmentPut) },
	"transcript-line":    func() body { return new(lineSpoken) },
	"trail-entry":        func() body { return new(trailEntered) },
	"account-created":    func() body { return new(accountCreated) },
	"export-batch":       func() body { return new(exportBatched) },
	"ledger-entry":       func() body { return new(entryPosted) },
	"reservation-raised": func() body { return new(reservationRaised) },
	"revision":           func() body { return new(revised) },
	"replay-order":       func() body { return new(replayOrdered) },
	"checkpoint":         func() body { return new(watermarked) },
}

// kindNames is the inverse of kinds.
var kindNames = func() map[reflect.Type]string {
	names := map[reflect.Type]string{}
	for name, newBody := range kinds {
		names[reflect.TypeOf(newBody())] = name
	}
	return names
}()

func kindOf(b body) string { return kindNames[reflect.TypeOf(b)] }

// record is an entry of the log.
type record struct {
	Kind string          `json:"kind"`
	Key  string          `json:"key"` // records of one key are delivered in order
	At   time.Time       `json:"at"`  // when it was made
	Body json.RawMessage `json:"body"`

	seq  uint64
	text []byte // as it was read
	body body
}

func encode(key string, at time.Time, b body) ([]byte, error) {
	return json.Marshal(struct {
		record
		Body body `json:"body"` // in place of the record's, which would be written and then read again
	}{record{Kind: kindOf(b), Key: key, At: at}, b})
}

// decode parses a record. After an error, r holds the readable part.
func decode(text []byte) (r record, err error) {
	// encode writes the body last. Cutting it off spares it a second parse.
	head, rest, _ := bytes.Cut(text, []byte(`,"body":`))
	if body, ends := bytes.CutSuffix(rest, []byte("}")); ends && json.Unmarshal(append(slices.Clip(head), '}'), &r) == nil && !r.At.IsZero() {
		r.Body = body
	} else if err := json.Unmarshal(text, &r); err != nil {
		return r, fmt.Errorf("unreadable record: %w", err)
	}
	make, known := kinds[r.Kind]
	if !known {
		return r, fmt.Errorf("record of kind %q, which this version does not know", r.Kind)
	}
	r.body = make()
	if err := json.Unmarshal(r.Body, r.body); err != nil {
		return r, fmt.Errorf("unreadable record of the kind %q: %w", r.Kind, err)
	}
	r.normalize()
	return r, nil
}

// normalize restores absent objects after a JSON round trip.
func (r *record) normalize() {
	none := func(m *json.RawMessage) {
		if string(*m) == "null" {
			*m = nil
		}
	}
	switch b := r.body.(type) {
	case *staySettled:
		none(&b.XDR.Quality)
	case *stayDiscarded:
		none(&b.XDR.Quality)
	case *conferenceEvents:
		for i := range b.Events {
			none(&b.Events[i].Detail)
		}
	}
}

func roomKey(id store.RoomID) string             { return "room/" + string(id) }
func conferenceKey(id store.ConferenceID) string { return "conference/" + string(id) }
func callKey(id store.CallID) string             { return "call/" + string(id) }
func recordingKey(id store.RecordingID) string   { return "recording/" + string(id) }
func transcriptKey(id store.TranscriptID) string { return "transcript/" + string(id) }
func runKey(node string) string                  { return "run/" + node }
func trailKey(id store.TrailID) string           { return "trail/" + string(id) }
func accountKey(id store.AccountID) string       { return "account/" + string(id) }
