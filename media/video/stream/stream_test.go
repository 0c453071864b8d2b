package stream

import (
	"math/rand/v2"
	"slices"
	"testing"
	"time"

	"github.com/conclave-voice/conclave/media/video"
)

func TestBufferAsksForMissingPacketsUntilTheyExpire(t *testing.T) {
	b := NewBuffer(65534)
	b.Push(video.Packet{Sequence: 65534}, 0)
	if p, skipped := b.Push(video.Packet{Sequence: 1}, 0); p.Sequence != 65537 || skipped != 2 {
		t.Fatalf("sequence %d, %d skipped", p.Sequence, skipped)
	}
	if got := b.NACKs(0); !slices.Equal(got, []uint16{65535, 0}) {
		t.Errorf("first request: %v", got)
	}
	first, _ := b.Push(video.Packet{Sequence: 0}, 0)
	if again, _ := b.Push(video.Packet{Sequence: 0}, 0); first == nil || again != nil {
		t.Errorf("a repair gives %v, its duplicate %v", first, again)
	}
	var asked []uint16
	for now := time.Duration(0); now < 5*time.Second; now += 20 * time.Millisecond {
		asked = append(asked, b.NACKs(now)...)
	}
	if !slices.Equal(asked, slices.Repeat([]uint16{65535}, 8)) {
		t.Errorf("further requests: %v", asked)
	}
	if late, _ := b.Push(video.Packet{Sequence: 65535}, 5*time.Second); late != nil {
		t.Error("an expired packet was taken")
	}
}

// Whatever the order of packets and switches, no sequence number is used twice, and a NACK finds the packet that had it.
func TestSplicedNumbersAreUnique(t *testing.T) {
	random := rand.New(rand.NewPCG(1, 2))
	var s Splicer
	var now time.Duration
	used := map[int64]bool{}
	for id := uint32(0); id < 100_000; {
		next := uint16(random.Uint32())
		b := NewBuffer(next)
		for switched := false; random.IntN(2000) > 0; id, next, now = id+1, next+2, now+time.Millisecond {
			p, _ := b.Push(video.Packet{Sequence: int64(next + uint16(random.IntN(20))), Timestamp: id}, now)
			if p == nil {
				continue
			}
			if !switched {
				s.Switch(p, now)
				switched = true
			}
			if out, ok := s.Rewrite(*p, now); ok {
				if used[out.Sequence] || b.Get(s.Original(uint16(out.Sequence))).Timestamp != id {
					t.Fatalf("packet %d has got number %d", id, out.Sequence)
				}
				used[out.Sequence] = true
			}
		}
	}
	if len(used) < 70_000 {
		t.Errorf("only %d packets have passed", len(used))
	}
}
