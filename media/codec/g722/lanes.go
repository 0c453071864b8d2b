package g722

const (
	// Lanes is the number of streams in a batch: an AVX2 register holds 16 values of 16 bits.
	Lanes = 16
	// FrameOctets is the size of the payloads in a batch, 20 ms.
	FrameOctets = 160
	// FrameSamples is the number of samples in such a payload.
	FrameSamples = 2 * FrameOctets

	// filterBlock is the number of sample pairs that filterPairs computes at once.
	filterBlock = 8
)

// vector holds one value for each lane.
type vector [Lanes]int16

// laneBand is a band for each lane. Its arrays leave out index 0 of band's.
type laneBand struct {
	scale, logScale, estimate, zeroPart vector

	doubled, zeros          [6]vector // doubled is twice band.difference, as the predictor multiplies it
	poles, rebuilt, partial [2]vector
}

func (v *laneBand) load(lane int, b *band) {
	v.scale[lane], v.logScale[lane] = int16(b.scale), int16(b.logScale)
	v.estimate[lane], v.zeroPart[lane] = int16(b.estimate), int16(b.zeroPart)
	for i := range v.zeros {
		v.doubled[i][lane], v.zeros[i][lane] = int16(2*b.difference[i+1]), int16(b.zeros[i+1])
	}
	for i := range v.poles {
		v.poles[i][lane], v.rebuilt[i][lane], v.partial[i][lane] = int16(b.poles[i+1]), int16(b.rebuilt[i+1]), int16(b.partial[i+1])
	}
}

func (v *laneBand) store(lane int, b *band) {
	b.scale, b.logScale = int(v.scale[lane]), int(v.logScale[lane])
	b.estimate, b.zeroPart = int(v.estimate[lane]), int(v.zeroPart[lane])
	for i := range v.zeros {
		b.difference[i+1], b.zeros[i+1] = int(v.doubled[i][lane]>>1), int(v.zeros[i][lane])
	}
	for i := range v.poles {
		b.poles[i+1], b.rebuilt[i+1], b.partial[i+1] = int(v.poles[i][lane]), int(v.rebuilt[i][lane]), int(v.partial[i][lane])
	}
	b.difference[0], b.rebuilt[0], b.partial[0] = b.difference[1], b.rebuilt[1], b.partial[1]
}

// step is the input of all lanes for one octet. The assembly overwrites it with the output.
//
//	           first        second
//	encoder    lower band   upper band    → the code in first
//	decoder    code                       → the sum and the difference of the bands
type step struct{ first, second vector }

// workspace holds copies of up to Lanes streams, transposed for the assembly. Unused lanes compute on leftovers.
// Its methods take whole filter blocks, and at most a frame.
type workspace struct {
	low, high laneBand
	steps     [FrameOctets]step
	history   [Lanes][taps]int16
	signal    [taps + FrameSamples]int16 // the mirror filter's input for one lane: its history, then the new samples
}

// loadAudio prepares a lane for encodeLanes.
func (w *workspace) loadAudio(lane int, from *state, pcm []int16) {
	w.low.load(lane, &from.low)
	w.high.load(lane, &from.high)
	copy(w.signal[:], from.history[:])
	copy(w.signal[taps:], pcm)
	copy(w.history[lane][:], w.signal[len(pcm):])
	filterPairs(&laneTables.split, &w.signal[0], &w.signal[2], len(pcm)/2)
	for i := range w.steps[:len(pcm)/2] {
		w.steps[i].first[lane], w.steps[i].second[lane] = w.signal[2*i], w.signal[2*i+1]
	}
}

// storeCodes takes a lane's result of encodeLanes.
func (w *workspace) storeCodes(lane int, to *state, payload []byte) {
	w.low.store(lane, &to.low)
	w.high.store(lane, &to.high)
	to.history = w.history[lane]
	for i := range w.steps[:len(payload)] {
		payload[i] = byte(w.steps[i].first[lane])
	}
}

// loadCodes prepares a lane for decodeLanes.
func (w *workspace) loadCodes(lane int, from *state, payload []byte) {
	w.low.load(lane, &from.low)
	w.high.load(lane, &from.high)
	w.history[lane] = from.history
	for i := range w.steps[:len(payload)] {
		w.steps[i].first[lane] = int16(payload[i])
	}
}

// storeAudio takes a lane's result of decodeLanes.
func (w *workspace) storeAudio(lane int, to *state, pcm []int16) {
	w.low.store(lane, &to.low)
	w.high.store(lane, &to.high)
	copy(w.signal[:], w.history[lane][:])
	for i := range w.steps[:len(pcm)/2] {
		w.signal[taps+2*i], w.signal[taps+2*i+1] = w.steps[i].first[lane], w.steps[i].second[lane]
	}
	copy(to.history[:], w.signal[len(pcm):])
	filterPairs(&laneTables.join, &pcm[0], &w.signal[2], len(pcm)/2)
}

// encodeBlocks encodes the whole filter blocks of one stream, and returns the number of octets. Even with one lane in use, the
// assembly is faster than plain Go, because it does not branch on the signal.
func (s *state) encodeBlocks(payload []byte, pcm []int16) (done int) {
	var w workspace
	for len(payload)-done >= filterBlock {
		n := min(len(payload)-done, FrameOctets) &^ (filterBlock - 1)
		w.loadAudio(0, s, pcm[2*done:2*(done+n)])
		encodeLanes(laneTables, &w, n)
		w.storeCodes(0, s, payload[done:done+n])
		done += n
	}
	return done
}

// decodeBlocks is the counterpart of encodeBlocks.
func (s *state) decodeBlocks(pcm []int16, payload []byte) (done int) {
	var w workspace
	for len(payload)-done >= filterBlock {
		n := min(len(payload)-done, FrameOctets) &^ (filterBlock - 1)
		w.loadCodes(0, s, payload[done:done+n])
		decodeLanes(laneTables, &w, n)
		w.storeAudio(0, s, pcm[2*done:2*(done+n)])
		done += n
	}
	return done
}
