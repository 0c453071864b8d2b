package clips

import (
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/google/uuid"

	"github.com/conclave-voice/conclave/store"
)

const (
	// writeTimeout bounds the sending of one piece.
	writeTimeout = 2 * time.Second
	// mirrorsPerSave is how many nodes one Save tries. A caller may be waiting for it.
	mirrorsPerSave = 2
)

// Writer writes a new clip to this node and to a mirror. One goroutine at a time may use it.
type Writer struct {
	ID ID

	store   *Store
	written int
	mirror  store.Place // the zero value while there is none
	sent    int
	failed  []store.Place
}

// Create returns the writer of a new clip.
func (s *Store) Create() *Writer { return &Writer{ID: ID(uuid.NewString()), store: s} }

// Save stores all the audio so far, of which earlier calls have had a prefix. It fails only if neither node has it.
func (w *Writer) Save(ctx context.Context, audio []byte, last bool) error {
	err := w.store.Write(Piece{ID: w.ID, Offset: w.written, Data: audio[w.written:], Last: last})
	if err == nil {
		w.written = len(audio)
	}
	for range mirrorsPerSave {
		if !w.chooseMirror() {
			break
		}
		if w.send(ctx, audio, last) == nil {
			return nil
		}
		w.failed, w.mirror, w.sent = append(w.failed, w.mirror), store.Place{}, 0
	}
	if err != nil {
		return fmt.Errorf("write clip %s: %w", w.ID, err)
	}
	return nil
}

// chooseMirror reports whether there is one. It prefers a node that would fetch the clip anyway.
func (w *Writer) chooseMirror() bool {
	if w.mirror != (store.Place{}) {
		return true
	}
	nodes := slices.DeleteFunc(w.store.Nodes(), func(n store.Place) bool { return slices.Contains(w.failed, n) })
	if len(nodes) > 0 {
		w.mirror = w.store.rank(w.ID, nodes)[0]
	}
	return len(nodes) > 0
}

func (w *Writer) send(ctx context.Context, audio []byte, last bool) error {
	for {
		end := min(w.sent+chunkSize, len(audio))
		piece := Piece{ID: w.ID, Offset: w.sent, Data: audio[w.sent:end], Last: last && end == len(audio)}
		ctx, cancel := context.WithTimeout(ctx, writeTimeout)
		err := w.store.Peers.Write(ctx, w.mirror, piece)
		cancel()
		if err != nil {
			return err
		}
		w.sent = end
		if end == len(audio) {
			return nil
		}
	}
}
