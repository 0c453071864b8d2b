package sqlstore

import (
	"context"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/conclave-voice/conclave/store"
	"github.com/conclave-voice/conclave/store/revision"
)

const (
	transcriptColumns = "id, customer_id, account_id, room_id, conference_id, room_name, language, retention, started_at, started_by, ended_at"
	lineColumns       = "id, conference_id, participant_id, speaker, started_at, ended_at, said"
	// maxExpired bounds the transcripts that one call of ExpireTranscripts removes.
	maxExpired = 100
)

func scanTranscript(r scanner) (t store.Transcript, err error) {
	err = r.Scan(&t.ID, &t.CustomerID, &t.AccountID, &t.RoomID, &t.ConferenceID, &t.RoomName, &t.Language, &t.Retention,
		instant{&t.StartedAt}, &t.StartedBy, instant{&t.EndedAt})
	return t, err
}

func scanLine(r scanner) (l store.TranscriptLine, err error) {
	err = r.Scan(&l.ID, &l.ConferenceID, &l.ParticipantID, &l.Speaker, instant{&l.StartedAt}, instant{&l.EndedAt}, &l.Text)
	return l, err
}

// insertSpoken writes the transcripts before their lines. That locks them, so a concurrent removal leaves no line behind.
func insertSpoken(p *pipeline, spoken []store.SpokenLine) {
	latest := map[store.TranscriptID]store.Transcript{}
	var transcripts, lines [][]any
	for _, s := range spoken {
		t, l := s.Transcript, s.Line
		t.EndedAt = l.EndedAt
		if t.EndedAt.After(latest[t.ID].EndedAt) {
			latest[t.ID] = t
		}
		lines = append(lines, []any{t.ID, l.ID, l.ConferenceID, l.ParticipantID, l.Speaker, micros(l.StartedAt), micros(l.EndedAt), l.Text})
	}
	for _, id := range slices.Sorted(maps.Keys(latest)) {
		transcripts = append(transcripts, transcriptRow(latest[id]))
	}
	p.insert("transcript", transcriptColumns, `ON CONFLICT (id) DO UPDATE
		SET ended_at = CASE WHEN excluded.ended_at > transcript.ended_at THEN excluded.ended_at ELSE transcript.ended_at END`, transcripts)
	const columns = "transcript_id, " + lineColumns
	p.each(columns, lines, "INSERT INTO transcript_line ("+columns+`) SELECT * FROM v
		WHERE EXISTS (SELECT 1 FROM transcript WHERE transcript.id = v.transcript_id AND removed_at = 0)
		ON CONFLICT (transcript_id, id) DO NOTHING`)
}

func transcriptRow(t store.Transcript) []any {
	return []any{t.ID, t.CustomerID, t.AccountID, t.RoomID, t.ConferenceID, t.RoomName, t.Language,
		t.Retention, micros(t.StartedAt), t.StartedBy, micros(t.EndedAt)}
}

// existingTranscripts selects those of a scope that have not been removed.
func existingTranscripts(sc store.Scope) *where {
	return new(where).is("removed_at = 0").roomScope(sc, "room_id", ofAccount)
}

func (s *Store) Transcript(ctx context.Context, sc store.Scope, id store.TranscriptID) (store.Transcript, error) {
	w := existingTranscripts(sc).and("id = ?", id)
	return find(ctx, s, "transcript "+string(id), scanTranscript, "SELECT "+transcriptColumns+" FROM transcript"+w.text(), w.args...)
}

func (s *Store) ListTranscripts(ctx context.Context, sc store.Scope, f store.TranscriptFilter, p store.Page) ([]store.Transcript, error) {
	w := existingTranscripts(sc)
	named(w, "room_id", f.RoomID)
	if f.ConferenceID != "" {
		w.and("id IN (SELECT transcript_id FROM transcript_line WHERE conference_id = ?)", f.ConferenceID)
	}
	if f.SearchLines && p.Search.Text != "" {
		contains := w.contains(p.Search.Text)
		w.is("(" + contains("room_name") + " OR EXISTS (SELECT 1 FROM transcript_line WHERE transcript_id = transcript.id AND (" +
			contains("said") + " OR " + contains("speaker") + ")))")
	} else {
		w.search(p.Search, sc, "transcript", inRoomName)
	}
	return list(ctx, s, "list transcripts", scanTranscript, transcriptColumns, "transcript", *w, p)
}

func (s *Store) TranscriptLines(ctx context.Context, sc store.Scope, id store.TranscriptID, p store.Page) ([]store.TranscriptLine, error) {
	if _, err := s.Transcript(ctx, sc, id); err != nil {
		return nil, err
	}
	w := new(where).and("transcript_id = ?", id).search(p.Search, sc, "transcript_line", searched{texts: []string{"said", "speaker"}})
	return list(ctx, s, "lines of transcript "+string(id), scanLine, lineColumns, "transcript_line", *w, p)
}

func (s *Store) RemoveTranscript(ctx context.Context, sc store.Scope, id store.TranscriptID, at time.Time) error {
	return s.transact(ctx, "remove transcript "+string(id), func(q tx) error {
		w := existingTranscripts(sc).and("id = ?", id)
		t, err := scanTranscript(q.QueryRowContext(ctx, "SELECT "+transcriptColumns+" FROM transcript"+w.text(), w.args...))
		if err != nil {
			return q.gone(err)
		}
		if err := auditChange(ctx, q, t, nil); err != nil {
			return err
		}
		if q.capture != nil && !q.capture.inherited {
			t.RoomName, t.StartedBy = "", ""
			q.capture.add(transcriptTable, revision.Change{After: clean(append(transcriptRow(t), micros(at)))})
		}
		return s.finish(ctx, q, func(p *pipeline) { removeTranscript(p, id, at) })
	})
}

const removedTranscriptColumns = transcriptColumns + ", removed_at"

// removeTranscriptsAgain replays removals. It inserts the transcripts that the database lacks, so that their lines cannot reappear.
func removeTranscriptsAgain(p *pipeline, removed revision.Table) {
	for _, c := range removed.Changes {
		p.insert(transcriptTable, strings.Join(removed.Columns, ", "), `ON CONFLICT (id) DO UPDATE
			SET removed_at = excluded.removed_at, room_name = '', started_by = ''`, [][]any{c.After})
		p.exec("DELETE FROM transcript_line WHERE transcript_id = $1", c.After[0])
	}
}

func removeTranscript(p *pipeline, id store.TranscriptID, at time.Time) {
	p.exec("UPDATE transcript SET removed_at = $1, room_name = '', started_by = '' WHERE id = $2", micros(at), id)
	p.exec("DELETE FROM transcript_line WHERE transcript_id = $1", id)
}

func (s *Store) ExpireTranscripts(ctx context.Context, now time.Time, standard time.Duration) (int, error) {
	var standardEnd int64 // before every line
	if standard > 0 {
		standardEnd = micros(now.Add(-standard))
	}
	expired, err := all(ctx, s, "expired transcripts", scanTranscript, "SELECT "+transcriptColumns+` FROM transcript WHERE removed_at = 0
		AND (retention > 0 AND ended_at + retention * 86400000000 <= $1 OR retention = 0 AND ended_at <= $2) LIMIT $3`,
		micros(now), standardEnd, maxExpired)
	for i, t := range expired {
		err := s.transact(ctx, "remove expired transcript "+string(t.ID), func(q tx) error {
			return s.finish(ctx, q, func(p *pipeline) { removeTranscript(p, t.ID, now) })
		})
		if err != nil {
			return i, err
		}
	}
	return len(expired), err
}
