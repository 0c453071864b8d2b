package signature

import (
	"math/rand/v2"
	"slices"
)

// Book knows which caller has which signature.
type Book struct {
	random *rand.Rand
	taken  map[Pair]bool
	owners map[int]owner
	byTone [highest + 1][]int // callers
}

type owner struct {
	pair Pair
	room string
}

// NewBook makes an empty one. Books with one seed give the same signatures to the same
// callers.
func NewBook(seed uint64) *Book {
	return &Book{random: rand.New(rand.NewPCG(seed, 0)), taken: map[Pair]bool{}, owners: map[int]owner{}}
}

// Everywhere is the room of a sound that may be heard in any room. Two callers with one of its tones each would sound like it.
const Everywhere = "everywhere"

// tries is how many signatures are looked at for the best one.
const tries = 64

// Give gives a caller of a room a signature that nobody else has: one whose tones are not
// in the room yet, nor beside them, if there is any among some. A book has 13,000; false
// says that nearly all are taken.
func (b *Book) Give(caller int, room string) (Pair, bool) {
	var near [highest + 3]int // how much a tone is in the way of others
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

// apart is how many places of the grid are between the tones of a pair at the least: of
// two that are 125 Hz apart and near 2 kHz, Conclave's voice detection hears no pitch.
const apart = 10

func (b *Book) tone() uint8 {
	for {
		if tone := lowest + b.random.IntN(highest-lowest+1); usable(tone) {
			return uint8(tone)
		}
	}
}

// TakeBack lets a signature be given to others.
func (b *Book) TakeBack(caller int) {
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

// suspect is a caller who may be where its tones are heard.
type suspect struct {
	caller int
	owner
}

// Whose says whose the tones are that a listener in a room hears and that are of nobody in
// it. present are all that it hears, for a stranger may share a tone with somebody who is
// in the room. A 0 stands for tones of which it cannot be said.
func (b *Book) Whose(strange, present Set, room string) (callers []int) {
	whole, half := b.suspects(strange, present, room)
	// Where many are strange, some of their tones make pairs by chance. But it is mostly
	// a whole room that is heard: who has company is believed.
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

// inRoom says whether somebody in a room has a tone. Alone it is no stranger's: who is heard
// twice, as by an echo, may lose one of its tones where the two cancel.
func (b *Book) inRoom(tone uint8, room string) bool {
	return slices.ContainsFunc(b.byTone[tone], func(caller int) bool { return b.owners[caller].room == room })
}

// suspects are the callers of other rooms whose tones are both strange, and those of whom
// one is, and the other is present.
func (b *Book) suspects(strange, present Set, room string) (whole, half []suspect) {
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

// likeliest is the one suspect with a tone who has most company; 0: there is not one.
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
