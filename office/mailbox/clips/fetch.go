package clips

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/conclave-voice/conclave/internal/fanout"
	"github.com/conclave-voice/conclave/internal/rendezvous"
	"github.com/conclave-voice/conclave/store"
)

const (
	// holdersPerSite is how many nodes of each site fetch a clip.
	holdersPerSite = 2
	// locateTimeout bounds the wait for nodes that are not yet known to be unreachable.
	locateTimeout = 1500 * time.Millisecond
	// readTimeout bounds the transfer of one chunk.
	readTimeout = 3 * time.Second
)

// holder is a node with the size of its copy.
type holder struct {
	node store.Place
	size int
}

// Load returns audio from this node, or else from the nearest one that has it. Its error is ErrUnavailable.
func (s *Store) Load(ctx context.Context, ref Ref) ([]byte, error) {
	if audio, err := s.download(ctx, s.Self, ref); err == nil {
		return audio, nil
	}
	for h := range s.locate(ctx, ref.ID) {
		if h.size < ref.Size {
			continue
		}
		if audio, err := s.download(ctx, h.node, ref); err == nil {
			return audio, nil
		}
	}
	return nil, ErrUnavailable
}

// Salvage returns the longest copy of a clip whose writer is lost, or nil.
func (s *Store) Salvage(ctx context.Context, id ID) []byte {
	own, _ := s.Read(Range{ID: id}) // an unreadable copy counts as none
	holders := slices.AppendSeq([]holder{{s.Self, own.Size}}, s.locate(ctx, id))
	slices.SortStableFunc(holders, func(a, b holder) int { return b.size - a.size })
	for _, h := range holders {
		if audio, err := s.download(ctx, h.node, Ref{id, h.size}); err == nil {
			return audio
		}
	}
	return nil
}

// Replicate fetches a finished clip if this node is one of those that should have it, and lacks it.
func (s *Store) Replicate(ctx context.Context, ref Ref) error {
	if own, _ := s.Read(Range{ID: ref.ID}); own.Size >= ref.Size || !s.shouldHold(ref.ID) {
		return nil
	}
	if err := s.CheckSpace(); err != nil {
		return err
	}
	audio, err := s.Load(ctx, ref)
	if err != nil {
		return err
	}
	return s.Write(Piece{ID: ref.ID, Data: audio, Last: true})
}

func (s *Store) shouldHold(id ID) bool {
	return slices.Index(s.rank(id, append(s.Nodes(), s.Self)), s.Self) < holdersPerSite
}

// rank sorts nodes: those of this site first, and then by rendezvous hashing, on which all nodes agree.
func (s *Store) rank(id ID, nodes []store.Place) []store.Place {
	key := func(n store.Place) uint64 {
		score := rendezvous.ScoreSHA(fmt.Sprintf("%s %s %s", id, n.Site, n.Node)) >> 1
		if n.Site != s.Self.Site {
			score |= 1 << 63
		}
		return score
	}
	slices.SortFunc(nodes, func(a, b store.Place) int { return cmp.Compare(key(a), key(b)) })
	return nodes
}

// locate queries all other nodes at once, and yields those with a copy as they answer.
func (s *Store) locate(ctx context.Context, id ID) func(yield func(holder) bool) {
	return func(yield func(holder) bool) {
		ctx, cancel := context.WithTimeout(ctx, locateTimeout)
		defer cancel()
		query := func(ctx context.Context, node store.Place) (holder, bool) {
			c, _ := s.Peers.Read(ctx, node, Range{ID: id}) // a node that fails has no copy to offer
			return holder{node, c.Size}, c.Size > 0
		}
		for h, hasCopy := range fanout.ByArrival(ctx, s.Nodes(), query) {
			if hasCopy && !yield(h) {
				return
			}
		}
	}
}

// download reads the copy of a node, which may be this one.
func (s *Store) download(ctx context.Context, node store.Place, ref Ref) (audio []byte, err error) {
	for len(audio) < ref.Size {
		var c Content
		if r := (Range{ID: ref.ID, Offset: len(audio), Length: ref.Size - len(audio)}); node == s.Self {
			c, err = s.Read(r)
		} else {
			reading, cancel := context.WithTimeout(ctx, readTimeout)
			c, err = s.Peers.Read(reading, node, r)
			cancel()
		}
		if err != nil || len(c.Data) == 0 {
			return nil, errors.Join(ErrUnavailable, err)
		}
		audio = append(audio, c.Data...)
	}
	return audio, nil
}
