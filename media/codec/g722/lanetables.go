package g722

// laneTables is read-only.
var laneTables = newTables(newQuantizer())

// tables has the constants of the assembly. AVX2 arithmetic takes no immediate operands, so even small numbers are vectors.
type tables struct {
	n1, n2, n30, n32, n63, n128, n192 vector

	leak128, leak256             vector // see LEAK
	minPole2, maxPole2, maxPoles vector
	minSample, maxSample         vector
	inPage                       vector // see LOOKUP

	lowDecision  [len(lowDecision)]vector // with 16 fractional bits, unsigned
	highDecision vector
	low6         [4]page
	antilog      [2]page // times 16, unsigned
	low, high    bandTables
	split, join  filter
}

// bandTables has the constants in which the two bands differ.
type bandTables struct {
	output, weight page // by the bits of the code that the predictor adapts on
	power          page // by the integer part of logScale: the factor that shifts an antilog entry into place
	maxLogScale    vector
}

// page is 16 entries of a table, laid out for VPSHUFB, which looks up bytes within each half of a register.
type page struct {
	first     vector // the index of the first entry
	low, high [2][16]byte
}

// filter turns 12 pairs of samples into one pair. Each coefficient vector repeats the two factors for one input pair.
type filter struct {
	first, second [taps / 2]vector
	shift         [4]uint64 // VPSRAD reads the first; the others keep the size a multiple of a vector
}

func newTables(q *quantizer) *tables {
	t := &tables{
		n1: all(1), n2: all(2), n30: all(30), n32: all(32), n63: all(63), n128: all(128), n192: all(192),
		leak128: all(-65536 / 128), leak256: all(-65536 / 256),
		minPole2: all(-12288), maxPole2: all(12288), maxPoles: all(15360),
		minSample: all(-16384), maxSample: all(16383),
		inPage:       all(0x8070),
		highDecision: all(highDecision << 4),
		low:          newBandTables(q.low4[:], q.weightLow[:], 18432, 8),
		high:         newBandTables(q.high[:], q.weightHigh[:], 22528, 10),
	}
	for i, level := range lowDecision {
		t.lowDecision[i] = all(level << 4)
	}
	for i := range t.low6 {
		t.low6[i] = newPage(q.low6[:], i)
	}
	mantissas := antilog
	for i := range mantissas {
		mantissas[i] <<= 4
	}
	for i := range t.antilog {
		t.antilog[i] = newPage(mantissas[:], i)
	}
	for i, odd := range mirror {
		even := mirror[len(mirror)-1-i]
		t.split.first[i], t.split.second[i] = alternating(odd, even), alternating(-odd, even)
		t.join.first[i], t.join.second[i] = alternating(0, even), alternating(odd, 0)
	}
	t.split.shift[0], t.join.shift[0] = 14, 11
	return t
}

// newBandTables takes most and shift as band.rescale does.
func newBandTables(output, weight []int, most, shift int) bandTables {
	powers := make([]int, most>>11+1)
	for i := range powers {
		powers[i] = 1 << (12 + i - shift)
	}
	return bandTables{output: newPage(output, 0), weight: newPage(weight, 0), power: newPage(powers, 0), maxLogScale: all(most)}
}

func newPage(table []int, number int) page {
	first := 16 * number
	p := page{first: all(first)}
	for i, v := range table[first:min(first+16, len(table))] {
		p.low[0][i], p.high[0][i] = byte(v), byte(v>>8)
	}
	p.low[1], p.high[1] = p.low[0], p.high[0]
	return p
}

func all(n int) vector { return alternating(n, n) }

func alternating(a, b int) (v vector) {
	for i := 0; i < Lanes; i += 2 {
		v[i], v[i+1] = int16(a), int16(b)
	}
	return v
}
