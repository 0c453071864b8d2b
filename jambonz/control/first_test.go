package control

import (
	"context"
	"testing"

	"github.com/jonboulle/clockwork"

	"github.com/conclave-voice/conclave/store"
)

// keysAt is a cluster in which one board has all keys. Without a board, that node does not answer.
type keysAt struct {
	others
	board *Board
}

func (k keysAt) First(_ context.Context, key Key, call store.CallID) (store.CallID, bool) {
	if k.board == nil {
		return "", false
	}
	return k.board.first(key, call), true
}

func TestOneCallIsFirst(t *testing.T) {
	clock := clockwork.NewFakeClock()
	owner := NewBoard(nil, keysAt{}, clock)
	other := NewBoard(nil, keysAt{board: owner}, clock)
	cutOff := NewBoard(nil, keysAt{}, clock)
	for _, step := range []struct {
		name  string
		board *Board
		key   Key
		call  store.CallID
		want  bool
	}{
		{"the first claim", other, "end", "ann", true},
		{"its retry", other, "end", "ann", true},
		{"another call at the same node", other, "end", "bob", false},
		{"another call at the key's node", owner, "end", "eve", false},
		{"another key", owner, "start", "eve", true},
		{"a node that is cut off", cutOff, "end", "joe", true},
		{"its second call", cutOff, "end", "kim", false},
	} {
		if got := step.board.IsFirst(t.Context(), step.key, step.call); got != step.want {
			t.Errorf("%s: first is %v", step.name, got)
		}
	}
}
