package signature

import (
	"math"
	"math/rand/v2"
	"slices"
	"testing"

	"github.com/conclave-voice/conclave/testenv/pcap"
)

const packet = Rate / 50

// voice is one speaker in a conference.
type voice struct {
	pair  Pair
	phase int
	gain  float64
}

// conference does to signatures what a conference does, at its worst: speakers are up to
// 3 dB louder or softer than one another, a limiter turns the mix up and down in every
// frame, there is noise, and the result is coded again.
func conference(random *rand.Rand, voices []voice, frame int) []byte {
	limited := 1 - 0.1*random.Float64()
	out := make([]byte, packet)
	for i := range out {
		sum := 32768 * math.Pow(10, -55.0/20) * random.NormFloat64()
		for _, v := range voices {
			at := 2 * math.Pi * float64(v.phase+frame*packet+i) / Period
			sum += v.gain * 32768 * math.Pow(10, level/20) * (math.Sin(at*float64(v.pair.Low)) + math.Sin(at*float64(v.pair.High)))
		}
		out[i] = pcap.PCMU.Encode(int16(max(-32768, min(limited*0.5*sum, 32767))))
	}
	return out
}

// Of 30 callers, exactly the speakers are detected at every moment, even with 5 % packet loss.
func TestWhoIsInAMix(t *testing.T) {
	random := rand.New(rand.NewPCG(7, 7))
	for _, speaking := range []int{0, 1, 2, 5, 12, 30} {
		book, analyzer := NewRegistry(uint64(speaking)), NewAnalyzer()
		var pairs []Pair
		for id := range 30 {
			p, _ := book.Assign(id+1, "room")
			pairs = append(pairs, p)
		}
		var voices []voice
		for _, p := range pairs[:speaking] {
			voices = append(voices, voice{p, random.IntN(Period), math.Pow(10, 3*(2*random.Float64()-1)/20)})
		}
		var ear Ear
		var chord Spectrum
		var strangers Strangers
		first := random.Uint32()
		for n := range 200 {
			if n > 10 && random.IntN(20) == 0 {
				continue
			}
			ear.Take(first+uint32(n*packet), conference(random, voices, n))
			if !ear.Full() {
				continue
			}
			analyzer.Hear(&ear, &chord)
			tones := chord.Tones()
			var explained Set
			for i, p := range pairs {
				if tones.HasPair(p) != (i < speaking) {
					t.Fatalf("%d speak, packet %d: caller %d is heard: %v", speaking, n, i+1, tones.HasPair(p))
				}
				if tones.HasPair(p) {
					explained.AddPair(p)
				}
			}
			if s := strangers.Watch(&chord, tones.Without(explained)); s.Len() > 0 {
				t.Fatalf("%d speak, packet %d: %d tones of strangers", speaking, n, s.Len())
			}
		}
	}
}

// A tone is found with its amplitude and a phase that stays, whatever its place.
func TestAnalyzerMeasures(t *testing.T) {
	analyzer := NewAnalyzer()
	want := math.Pow(10, level/20)
	for _, p := range []Pair{{lowest, highest}, {41, 64}, {100, 128}} {
		var ear Ear
		var chord, before Spectrum
		for n := range 50 {
			ear.Take(uint32(1<<32-20*packet+n*packet), conference(rand.New(rand.NewPCG(1, 1)), []voice{{p, 0, 2}}, n)) // over the end of the timestamps
			if !ear.Full() {
				continue
			}
			analyzer.Hear(&ear, &chord)
			for tone := lowest; tone <= highest; tone++ {
				got, in := math.Sqrt(float64(chord.Power(uint8(tone)))), tone == int(p.Low) || tone == int(p.High)
				if in && math.Abs(got-want) > 0.1*want || !in && got > 0.05*want {
					t.Fatalf("%v, packet %d: tone %d has the amplitude %.4f", p, n, tone, got)
				}
				if in && before[tone] != 0 && !alike(before[tone], chord[tone]) {
					t.Fatalf("%v, packet %d: the phase of tone %d has changed", p, n, tone)
				}
			}
			before = chord
		}
	}
}

// members returns a registry with the signatures of rooms of callers.
func members(rooms, size int) (*Registry, [][]int) {
	book, list := NewRegistry(3), make([][]int, rooms)
	for r := range list {
		for range size {
			id := len(book.owners) + 1
			if _, ok := book.Assign(id, string(rune('A'+r))); ok {
				list[r] = append(list[r], id)
			}
		}
	}
	return book, list
}

func (b *Registry) tones(callers ...int) (s Set) {
	for _, c := range callers {
		s.AddPair(b.owners[c].pair)
	}
	return s
}

func TestSignaturesAreUnique(t *testing.T) {
	book, rooms := members(200, 15)
	seen := map[Pair]bool{}
	for r, callers := range rooms {
		for _, c := range callers {
			p := book.owners[c].pair
			if seen[p] || p.High-p.Low < apart || !usable(int(p.Low)) || !usable(int(p.High)) {
				t.Fatalf("caller %d has %v", c, p)
			}
			seen[p] = true
		}
		if n := book.tones(callers...).Len(); n != 2*len(callers) {
			t.Errorf("%d callers of room %d have %d tones", len(callers), r, n)
		}
	}
	for c := range 3000 {
		book.Release(c + 1)
	}
	if len(book.taken) != 0 || len(book.owners) != 0 || slices.ContainsFunc(book.byTone[:], func(l []int) bool { return len(l) > 0 }) {
		t.Error("what was taken back is not free")
	}
}

func TestNoCallerHasAToneOfTheMusic(t *testing.T) {
	book := NewRegistry(406)
	music, _ := book.Assign(-2, Everywhere)
	for id := 1; id <= 1000; id++ {
		if p, _ := book.Assign(id, string(rune('A'+id/5))); p.shares(music) {
			t.Fatalf("caller %d has %v, and the music %v", id, p, music)
		}
	}
}

// Among 2,400 callers in rooms of eight, a caller or a whole room that leaks into another room is identified, with few errors or misses.
func TestWhoseTones(t *testing.T) {
	book, rooms := members(300, 8)
	for _, strangers := range []int{1, 2, 7} {
		named, unknown, wrong, missed := 0, 0, 0, 0
		for r := range rooms {
			home, away := rooms[r], rooms[(r+1)%len(rooms)][:strangers]
			present := book.tones(append(slices.Clone(home), away...)...)
			got := book.Identify(present.Without(book.tones(home...)), present, string(rune('A'+r)))
			for _, c := range got {
				switch {
				case c == 0:
					unknown++
				case slices.Contains(away, c):
					named++
				default:
					wrong++
				}
			}
			if len(got) == 0 { // both tones of the stranger are in the room by chance
				missed++
			}
		}
		all := strangers * len(rooms)
		t.Logf("of %d strangers at a time %.1f %% are named; %.1f %% as many are unknown, %.1f %% wrong", strangers,
			100*float64(named)/float64(all), 100*float64(unknown)/float64(all), 100*float64(wrong)/float64(all))
		if 10*named < 8*all || 20*wrong > all || 50*missed > len(rooms) {
			t.Errorf("of %d strangers %d are named and %d are wrong; in %d of %d rooms none is noticed", all, named, wrong, missed, len(rooms))
		}
	}
}

// One tone of somebody in the room, without the other, is no stranger's.
func TestHalfAMemberIsNoStranger(t *testing.T) {
	book, rooms := members(300, 8)
	var tone Set
	tone.Add(book.owners[rooms[0][0]].pair.Low)
	if got := book.Identify(tone, book.tones(rooms[0][1:]...), "A"); len(got) > 0 {
		t.Errorf("it is taken for %v", got)
	}
	if got := book.Identify(tone, book.tones(rooms[1]...), "B"); len(got) != 1 {
		t.Errorf("in another room it is taken for %v", got)
	}
}

// The notes are those of a conference's chimes, beep and ringback. Those that pass for a steady tone must be nobody's.
func TestAConferencesOwnTonesAreNoCallers(t *testing.T) {
	book, rooms := members(300, 8)
	analyzer, steady := NewAnalyzer(), 0
	for _, frequency := range []float64{425, 523.25, 1000, 1046.5} {
		var ear Ear
		var chord Spectrum
		var strangers Strangers
		var certain Set
		for n := range 24 {
			frame := make([]byte, packet)
			for i := range frame {
				frame[i] = pcap.PCMU.Encode(int16(4600 * math.Sin(2*math.Pi*frequency*float64(n*packet+i)/Rate)))
			}
			if ear.Take(uint32(n*packet), frame); n%4 == 3 && ear.Full() {
				analyzer.Hear(&ear, &chord)
				certain = certain.With(strangers.Watch(&chord, chord.Tones()))
			}
		}
		steady += certain.Len()
		for r, home := range rooms {
			got := book.Identify(certain, certain.With(book.tones(home...)), string(rune('A'+r)))
			if slices.ContainsFunc(got, func(caller int) bool { return caller != 0 }) {
				t.Fatalf("%v Hz is taken for %v", frequency, got)
			}
		}
	}
	if steady == 0 {
		t.Error("no note passes for a steady tone")
	}
}

func BenchmarkHear(b *testing.B) {
	analyzer, chord := NewAnalyzer(), &Spectrum{}
	var ear Ear
	for n := range 7 {
		ear.Take(uint32(n*packet), Pair{25, 100}.Loop()[:packet])
	}
	for b.Loop() {
		analyzer.Hear(&ear, chord)
		chord.Tones()
	}
}
