package sqlstore

import (
	"context"
	"encoding/base64"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/conclave-voice/conclave/internal/refusal"
	"github.com/conclave-voice/conclave/store"
)

const (
	promptColumns = "id, customer_id, room_id, name, language, file, length, created_at"
	soundColumns  = "prompt_id, part, sound"
	// partSize is how much of a sound is in one row, before base64.
	partSize = 384 << 10
)

func scanPrompt(r scanner) (p store.Prompt, err error) {
	err = r.Scan(&p.ID, &p.CustomerID, reference[store.RoomID]{&p.RoomID}, &p.Name, &p.Language, &p.File,
		span{&p.Length, time.Microsecond}, instant{&p.CreatedAt})
	return p, err
}

func (s *Store) PutPrompt(ctx context.Context, p store.Prompt, sound []byte) error {
	if err := p.Validate(); err != nil {
		return fmt.Errorf("put prompt: %w", err)
	}
	return s.transact(ctx, "put prompt "+p.Name, func(q tx) error {
		q.watch(ctx, prompts, "customer_id", p.CustomerID)
		q.watch(ctx, "prompt_sound", "prompt_id", p.ID)
		if err := requireExisting(ctx, q, customers, p.CustomerID); err != nil {
			return err
		}
		have, err := promptsOf(ctx, q, p.CustomerID)
		if err != nil || slices.ContainsFunc(have, func(h store.Prompt) bool { return h.ID == p.ID }) {
			return err // it is there already
		}
		var old any
		total := p.Length
		for _, h := range have {
			if h.Name != p.Name || h.RoomID != p.RoomID || !strings.EqualFold(h.Language, p.Language) {
				total += h.Length
				continue
			}
			if _, err := q.ExecContext(ctx, "DELETE FROM customer_prompt WHERE id = $1", h.ID); err != nil {
				return err
			}
			changed(q, prompts, h.ID)
			old = h
		}
		if total > store.MaxPromptLength || old == nil && len(have) >= store.MaxPrompts {
			return refusal.Mark(
				fmt.Errorf("%w: a customer may have %d prompts of %v in all, and would have more; remove some", store.ErrInvalid, store.MaxPrompts, store.MaxPromptLength),
				"", "prompts-full")
		}
		if _, err := insert(ctx, q, "customer_prompt", promptColumns, "", p.ID, p.CustomerID, optional(p.RoomID), p.Name, p.Language, p.File, p.Length.Microseconds(), micros(p.CreatedAt)); err != nil {
			return err
		}
		part := 0
		for piece := range slices.Chunk(sound, partSize) {
			if _, err := insert(ctx, q, "prompt_sound", soundColumns, "", p.ID, part, base64.StdEncoding.EncodeToString(piece)); err != nil {
				return err
			}
			part++
		}
		return auditAndNote(ctx, q, old, p, prompts, p.ID)
	})
}

func promptsOf(ctx context.Context, q querier, c store.CustomerID) ([]store.Prompt, error) {
	return rows(ctx, q, scanPrompt, "SELECT "+promptColumns+" FROM customer_prompt WHERE customer_id = $1 ORDER BY id", c)
}

func (s *Store) PromptsOf(ctx context.Context, c store.CustomerID) (list []store.Prompt, err error) {
	err = s.query(ctx, "prompts of customer "+string(c), func(q querier) error {
		list, err = promptsOf(ctx, q, c)
		return err
	})
	return list, err
}

func (s *Store) ListPrompts(ctx context.Context, sc store.Scope, p store.Page) ([]store.Prompt, error) {
	var w where
	w.scope(sc, "customer_id")
	w.search(p.Search, sc, "customer_prompt", searched{texts: []string{"name", "file"}, owner: customers, room: true})
	return list(ctx, s, "list prompts", scanPrompt, promptColumns, "customer_prompt", w, p)
}

func (s *Store) Prompt(ctx context.Context, sc store.Scope, id store.PromptID) (store.Prompt, error) {
	var w where
	w.and("id = ?", id).scope(sc, "customer_id")
	return find(ctx, s, "prompt "+string(id), scanPrompt, "SELECT "+promptColumns+" FROM customer_prompt"+w.text(), w.args...)
}

func (s *Store) PromptSound(ctx context.Context, id store.PromptID) (sound []byte, err error) {
	parts, err := all(ctx, s, "sound of prompt "+string(id), scanValue[string],
		"SELECT sound FROM prompt_sound WHERE prompt_id = $1 ORDER BY part", id)
	if err == nil && len(parts) == 0 {
		return nil, fmt.Errorf("sound of prompt %s: %w", id, store.ErrNotFound)
	}
	for _, part := range parts {
		piece, err := base64.StdEncoding.DecodeString(part)
		if err != nil {
			return nil, fmt.Errorf("sound of prompt %s: %w", id, err)
		}
		sound = append(sound, piece...)
	}
	return sound, err
}

func (s *Store) DeletePrompt(ctx context.Context, sc store.Scope, id store.PromptID) error {
	return s.transact(ctx, "remove prompt "+string(id), func(q tx) error {
		q.watch(ctx, prompts, "id", id)
		var w where
		w.and("id = ?", id).scope(sc, "customer_id")
		old, err := scanPrompt(q.QueryRowContext(ctx, "DELETE FROM customer_prompt"+w.text()+" RETURNING "+promptColumns, w.args...))
		if err != nil {
			return q.gone(err)
		}
		return auditAndNote(ctx, q, old, nil, prompts, id)
	})
}

// copySounds brings the copy's sounds in line with its prompts. They are large and never change, so only those
// are read that it lacks.
func copySounds(ctx context.Context, from, to querier) error {
	if _, err := to.ExecContext(ctx, "DELETE FROM prompt_sound WHERE prompt_id NOT IN (SELECT id FROM customer_prompt)"); err != nil {
		return err
	}
	lacking, err := rows(ctx, to, scanValue[string], "SELECT id FROM customer_prompt WHERE id NOT IN (SELECT prompt_id FROM prompt_sound)")
	if err != nil {
		return err
	}
	sounds := part{table: "prompt_sound", columns: soundColumns}
	for _, id := range lacking {
		if err := sounds.insert(ctx, from, to, " WHERE prompt_id = $1", []any{id}); err != nil {
			return err
		}
	}
	return nil
}
