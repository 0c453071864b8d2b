package sqlstore

import (
	"errors"
	"fmt"
	"testing"

	"github.com/conclave-voice/conclave/store"
)

// Creating a room fails if all codes are taken. Longer codes are still free.
func TestAFullCodeSpace(t *testing.T) {
	onEach(t, func(t *testing.T, dsn string) {
		w := newWorld(t, openMigrated(t, dsn))
		if err := w.s.transact(t.Context(), "fill the code space", func(q tx) error {
			var codes [][]any
			for i := range 10_000 {
				codes = append(codes, []any{"space", fmt.Sprintf("%04d", i), w.room.ID, 0})
			}
			return insertAll(t.Context(), q, "room_code", "code_space, code, room_id, host", "", codes)
		}); err != nil {
			t.Fatal(err)
		}
		if _, err := w.s.CreateRoom(t.Context(), w.newRoom(), 4); !errors.Is(err, store.ErrNoFreeCode) {
			t.Errorf("a room in a full space: %v", err)
		}
		if _, err := w.s.CreateRoom(t.Context(), w.newRoom(), 5); err != nil {
			t.Error(err)
		}
	})
}
