package signature

import (
	"math/rand/v2"
	"slices"
)

// Registry maps callers to their signatures.
type Registry struct {
	random *rand.Rand
	taken  map[Pair]bool
	owners map[int]owner
	byTone [highest + 1][]int // callers
}

type owner struct {
	pair Pair
	room string
}

// NewRegistry returns an empty registry. The same seed assigns the same signatures to the same callers.
func NewRegistry(seed uint64) *Registry {
	return &Registry{random: rand.New(rand.NewPCG(seed, 0)), taken: map[Pair]bool{}, owners: map[int]owner{}}
}

// Everywhere is the room of a sound that may be heard in any room. Two callers with one of its tones each would sound like it.
const Everywhere = "everywhere"

// tries is the number of candidates for each signature.
const tries = 64

// Assign gives a caller a unique signature, preferring tones that are neither used in its room nor adjacent to such. It returns false if
// nearly all 13,000 are taken.
func (b *Registry) Assign(caller int, room string) (Pair, bool) {
	var near [highest + 3]int // each tone's interference with others
	for _, o := range b.owners {
		if o.room != room && o.room != Everywhere {
			continue
		}
		for _, tone := range []uint8{o.pair.Low, o.pair.High} {
			near[tone-1]++
			near[tone] += 10
			near[tone+1]++
		}
	}
	var best Pair
	least := -1
	for range tries {
		p := Pair{b.tone(), b.tone()}
		if p.Low > p.High {
			p.Low, p.High = p.High, p.Low
		}
		if cost := near[p.Low] + near[p.High]; p.High-p.Low >= apart && !b.taken[p] && (least < 0 || cost < least) {
			best, least = p, cost
		}
		if least == 0 {
			break
		}
	}
	if least < 0 {
		return Pair{}, false
	}
	b.taken[best], b.owners[caller] = true, owner{best, room}
	b.byTone[best.Low], b.byTone[best.High] = append(b.byTone[best.Low], caller), append(b.byTone[best.High], caller)
	return best, true
}

// apart is the minimum grid distance between a pair's tones. Conclave's voice detection finds no pitch in two tones 125 Hz apart near 2
// kHz.
const apart = 10

func (b *Registry) tone() uint8 {
	for {
		if tone := lowest + b.random.IntN(highest-lowest+1); usable(tone) {
			return uint8(tone)
		}
	}
}

// Release frees a caller's signature.
func (b *Registry) Release(caller int) {
	o, found := b.owners[caller]
	if !found {
		return
	}
	delete(b.owners, caller)
	delete(b.taken, o.pair)
	for _, tone := range []uint8{o.pair.Low, o.pair.High} {
		b.byTone[tone] = slices.DeleteFunc(b.byTone[tone], func(c int) bool { return c == caller })
	}
}

// suspect is a caller who may be the source of unexpected tones.
type suspect struct {
	caller int
	owner
}

// Identify returns the callers whose tones are heard in a room but belong to none of its members. present is all tones heard, because an
// outsider may share one with a member. A 0 stands for unidentified tones.
func (b *Registry) Identify(strange, present Set, room string) (callers []int) {
	whole, half := b.suspects(strange, present, room)
	// Many unexpected tones form some pairs by chance. But usually a whole room leaks, so suspects who share a room are accepted.
	company := map[string]int{}
	for _, s := range whole {
		company[s.room]++
	}
	var known Set
	found := map[string]int{}
	for _, s := range whole {
		rivals := func(o suspect) bool {
			return o.caller != s.caller && company[o.room] >= company[s.room] && o.room != s.room && o.pair.shares(s.pair)
		}
		if !slices.ContainsFunc(whole, rivals) {
			callers = append(callers, s.caller)
			found[s.room]++
			known.AddPair(s.pair)
		}
	}
	for tone := range strange.Without(known).All {
		if !b.inRoom(tone, room) {
			callers = append(callers, likeliest(half, tone, found))
		}
	}
	slices.Sort(callers)
	return slices.Compact(callers)
}

// inRoom reports whether a member of a room has a tone. Alone, such a tone proves no leak, because an echo may cancel the member's other
// tone.
func (b *Registry) inRoom(tone uint8, room string) bool {
	return slices.ContainsFunc(b.byTone[tone], func(caller int) bool { return b.owners[caller].room == room })
}

// suspects returns the callers of other rooms with two unexpected tones, and those with one whose other tone is present.
func (b *Registry) suspects(strange, present Set, room string) (whole, half []suspect) {
	for tone := range strange.All {
		for _, caller := range b.byTone[tone] {
			o := b.owners[caller]
			switch {
			case o.room == room:
			case strange.HasPair(o.pair):
				if tone == o.pair.Low { // once
					whole = append(whole, suspect{caller, o})
				}
			case present.HasPair(o.pair):
				half = append(half, suspect{caller, o})
			}
		}
	}
	return whole, half
}

// likeliest returns the suspect with a tone whose room has the most callers found, or 0 if there is no single one.
func likeliest(half []suspect, tone uint8, found map[string]int) (caller int) {
	most := -1
	for _, s := range half {
		if s.pair.Low != tone && s.pair.High != tone {
			continue
		}
		switch n := found[s.room]; {
		case n > most:
			caller, most = s.caller, n
		case n == most:
			caller = 0
		}
	}
	return caller
}

func (p Pair) shares(q Pair) bool {
	return p.Low == q.Low || p.Low == q.High || p.High == q.Low || p.High == q.High
}
