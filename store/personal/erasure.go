package personal

import (
	"time"

	"github.com/google/uuid"

	"github.com/conclave-voice/conclave/store"
)

const (
	// LateAfter is the age from which the store must note the delivery of a record.
	LateAfter = time.Minute
	// settleTime outlasts the other deliveries. The last pass begins that long after the last record.
	settleTime = 3 * LateAfter
	// MaxWait is how long an erasure waits for calls in progress. The store must note the records of longer calls as late.
	MaxWait = 24 * time.Hour
	// liveInterval is the pause between passes while it waits.
	liveInterval = 10 * time.Second
	// lastEvents is how long after its end a call still makes records.
	lastEvents = 500 * time.Millisecond
	// overlap widens the period of a later pass, because related rows begin at different times.
	overlap = 10 * time.Minute
)

// ErasureID is a UUIDv7.
type ErasureID string

// Tombstone is the part of an erasure that is needed to repeat it. Its JSON is the stored format.
type Tombstone struct {
	ID      ErasureID `json:"id"`
	Subject Subject   `json:"subject"`
	// Requester is the CustomerID of the request's store.Scope.
	Requester store.CustomerID `json:"requester,omitempty"`
	At        time.Time        `json:"at"`
	// Until is At, or the end of the subject's calls that were then in progress. What begins later is kept.
	Until time.Time `json:"until"`
}

// State is what a requester sees of the progress.
type State string

// The states.
const (
	Running State = "running"
	Waiting State = "waiting" // for calls or recordings in progress
	Done    State = "done"
)

// Counts are numbers of records by their kind.
type Counts map[string]int

// Erasure is a request with its progress. Its JSON is the stored format.
type Erasure struct {
	Tombstone
	DryRun bool   `json:"dryRun,omitempty"`
	State  State  `json:"state"`
	Counts Counts `json:"counts"`
	Pass   Pass   `json:"pass"`
	// Deferred is the evidence that a later pass erases, and Protection the version by which that was decided.
	Deferred   []Deferral `json:"deferred,omitempty"`
	Protection string     `json:"protection,omitempty"`
	// Kept are the kinds of records in which the operator's own entries name the subject. Only an operator's request changes those.
	Kept []string `json:"kept,omitempty"`
	// Clues are the subject's. They are stored only until it is first Done.
	Clues Clues `json:"clues,omitempty"`
	// Due is the time of its next step; zero: it has none.
	Due time.Time `json:"due,omitzero"`
	// Version lets only one node take each step.
	Version int64 `json:"version"`
}

// Pass is one walk through the tables.
type Pass struct {
	Since   time.Time `json:"since,omitzero"` // it may skip older rows
	Started time.Time `json:"started,omitzero"`
	// Judged is the Protection's time at its start. It applies to all rows, so that a call and its trace stay or go together.
	Judged time.Time `json:"judged,omitzero"`
	// Table and After are its position, in the store's terms.
	Table string `json:"table,omitempty"`
	After []any  `json:"after,omitempty"`

	// Again is the beginning of the period that needs another pass.
	Again time.Time `json:"again,omitzero"`
	// Held is the time from which rows are left to that pass, which needs them to recognize the rows that are still to come.
	Held time.Time `json:"held,omitzero"`
	Live bool      `json:"live,omitempty"`
}

// NewErasure returns one that has not begun.
func NewErasure(s Subject, requester store.Scope, dryRun bool, now time.Time) Erasure {
	now = now.UTC().Truncate(time.Microsecond)
	id := ErasureID(uuid.Must(uuid.NewV7()).String())
	e := Tombstone{ID: id, Subject: s, Requester: requester.CustomerID, At: now, Until: now}.start(now)
	e.DryRun, e.Clues = dryRun, s.Clues
	return e
}

func (t Tombstone) start(now time.Time) Erasure {
	return Erasure{Tombstone: t, State: Running, Counts: Counts{}, Due: now}
}

// lower moves a time back. The zero time is unset.
func lower(t *time.Time, to time.Time) {
	if t.IsZero() || to.Before(*t) {
		*t = to
	}
}

// BeginStep is called before each page.
func (e *Erasure) BeginStep(p Protection, now time.Time) {
	e.Review(p, now)
	e.Due = now
	lower(&e.Pass.Judged, p.Now())
	if !e.Pass.Started.IsZero() {
		return
	}
	e.Pass.Started = now
	if now.Before(e.Until.Add(settleTime)) {
		e.Pass.Again = e.At
	}
}

// Admits reports whether a row of the subject is erased in this pass. ended is zero while the row's call is in progress.
func (e *Erasure) Admits(began, ended time.Time) bool {
	p := &e.Pass
	switch {
	case e.DryRun:
		return true
	case ended.IsZero() && p.Started.Before(e.At.Add(MaxWait)):
		p.Live = true
		p.hold(began)
	case ended.After(p.Started.Add(-settleTime)):
		lower(&p.Again, began)
	}
	return p.Held.IsZero() || began.Before(p.Held) && ended.Before(p.Held)
}

func (p *Pass) hold(from time.Time) {
	lower(&p.Held, from)
	lower(&p.Again, from)
}

// NoteCall extends the erasure to the end of a call that was in progress at the request, because its transfers, recordings and
// messages begin later. A customer has too many unrelated calls for that.
func (e *Erasure) NoteCall(began, ended time.Time) {
	if e.Subject.Kind != Customer && !began.After(e.At) && ended.After(e.Until) && ended.Before(e.At.Add(MaxWait)) {
		e.Until = ended.Add(lastEvents)
		e.Pass.hold(began)
	}
}

// EndPass schedules the next pass, if one is needed.
func (e *Erasure) EndPass(now time.Time) {
	p := e.Pass
	e.Pass = Pass{Since: p.Again.Add(-overlap)}
	switch {
	case e.DryRun || p.Again.IsZero():
		e.State, e.Due, e.Pass = Done, time.Time{}, Pass{}
	case p.Live:
		e.State, e.Due = Waiting, now.Add(liveInterval+now.Sub(p.Started)/2)
	case !p.Held.IsZero():
		e.State, e.Due = Running, now
	default:
		e.State, e.Due = Done, now.Add(settleTime)
	}
	if e.State == Done {
		e.Clues = nil
	}
}

// Reopen has the rows from a time on read again.
func (e *Erasure) Reopen(from, now time.Time) {
	switch p := &e.Pass; {
	case !p.Started.IsZero():
		p.hold(from)
	case e.Due.IsZero() || !p.Since.IsZero(): // otherwise the first pass is still to come
		lower(&p.Since, from.Add(-overlap))
	}
	e.State, e.Due = Running, now
}

// Restart has all rows read again. The counts go on.
func (e *Erasure) Restart(now time.Time) {
	e.State, e.Due, e.Pass, e.Deferred = Running, now, Pass{}, nil
}
