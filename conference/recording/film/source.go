package film

import (
	"context"
	"crypto/sha256"
	"fmt"
	"slices"
	"time"

	"github.com/conclave-voice/conclave/store"
)

// Store is the database. See package store for the contracts.
type Store interface {
	Recording(ctx context.Context, s store.Scope, id store.RecordingID) (store.Recording, []store.RecordingSegment, error)
	Room(ctx context.Context, s store.Scope, id store.RoomID) (store.Room, error)
	ListTranscripts(ctx context.Context, s store.Scope, f store.TranscriptFilter, p store.Page) ([]store.Transcript, error)
	TranscriptLines(ctx context.Context, s store.Scope, id store.TranscriptID, p store.Page) ([]store.TranscriptLine, error)
}

// Key identifies the content of a film.
type Key struct {
	Recording store.RecordingID `json:"Recording"`
	Version   string            `json:"Version"`
}

// Source is the content of a film.
type Source struct {
	Key       Key
	Recording store.Recording
	// Unfinished counts the segments that are left out because their nodes have not finished them.
	Unfinished int

	parts    []part
	length   time.Duration
	cues     []cue
	language string // of the browser mark
}

// part is a segment in the film. Parts follow one another without a pause, even those that two sides of a partition wrote at once.
type part struct {
	store.RecordingSegment
	start, length time.Duration // whole frames
}

// Load reads the source of a recording's film.
func Load(ctx context.Context, db Store, scope store.Scope, id store.RecordingID) (Source, error) {
	r, segments, err := db.Recording(ctx, scope, id)
	if err != nil {
		return Source{}, err
	}
	s := Source{Recording: r}
	if s.language, err = languageOf(ctx, db, r); err != nil {
		return Source{}, err
	}
	slices.SortStableFunc(segments, func(a, b store.RecordingSegment) int { return a.StartedAt.Compare(b.StartedAt) })
	for _, g := range segments {
		if g.EndedAt.IsZero() {
			s.Unfinished++
		} else if g.Octets > 0 && g.Length > 0 {
			s.parts = append(s.parts, part{g, s.length, wholeFrames(g.Length)})
			s.length += wholeFrames(g.Length)
		}
	}
	s.cues, err = loadCues(ctx, db, store.Scope{CustomerID: r.CustomerID}, s.parts)
	s.Key = Key{id, s.version()}
	return s, err
}

// version must be the same at nodes of all releases, so it leaves the language out.
func (s Source) version() string {
	sum := sha256.New()
	for _, p := range s.parts {
		fmt.Fprintln(sum, p.ID, p.Length.Milliseconds())
	}
	for _, c := range s.cues {
		fmt.Fprintln(sum, c.start.Milliseconds(), c.line(""))
	}
	return fmt.Sprintf("%.8x", sum.Sum(nil))
}
