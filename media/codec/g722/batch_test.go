package g722

import (
	"bytes"
	"math/rand/v2"
	"slices"
	"testing"

	"github.com/conclave-voice/conclave/media/codec/codectest"
)

func needVectors(t testing.TB) {
	if !Vectorized() {
		t.Skip("this CPU has no AVX2")
	}
}

// harsh returns n values in runs of repeated patterns. Long runs at full scale drive the predictor to its limits.
func harsh[T any](r *rand.Rand, n int, extremes []T, random func(shift int) T) (out []T) {
	for len(out) < n {
		pattern := make([]T, 1+r.IntN(1<<r.IntN(10)))
		extreme, shift := r.IntN(2) == 0, r.IntN(16)
		for i := range pattern {
			pattern[i] = random(shift)
			if extreme {
				pattern[i] = extremes[r.IntN(len(extremes))]
			}
		}
		out = append(out, slices.Repeat(pattern, 1+r.IntN(3000)/len(pattern))...)
	}
	return out[:n]
}

func harshAudio(r *rand.Rand, n int) []int16 {
	return harsh(r, n, []int16{-32768, 32767, 0}, func(shift int) int16 { return int16(r.Uint32()) >> shift })
}

func harshCodes(r *rand.Rand, n int) []byte {
	return harsh(r, n, []byte{0x04, 0x20, 0x84, 0xa0}, func(int) byte { return byte(r.Uint32()) })
}

// stream runs the assembly beside the plain version.
type stream struct {
	encoder, plainEncoder *Encoder
	decoder, plainDecoder *Decoder
	pcm                   []int16 // input that is left
	codes                 []byte
}

func newStream(pcm []int16, codes []byte) *stream {
	c := New()
	return &stream{c.NewEncoder(), c.NewEncoder(), c.NewDecoder(), c.NewDecoder(), pcm, codes}
}

// check compares the encoder's output and state with the plain version's, and then those of Decode, for as many octets.
func (s *stream) check(t *testing.T, encoded []byte) {
	t.Helper()
	n := len(encoded)
	codes, got, want := make([]byte, n), make([]int16, 2*n), make([]int16, 2*n)
	s.plainEncoder.encodePlain(codes, s.pcm)
	if !bytes.Equal(encoded, codes) || s.encoder.state != s.plainEncoder.state {
		t.Fatalf("encoded %x\nwant    %x\nstate %v\nwant  %v", encoded, codes, s.encoder.state, s.plainEncoder.state)
	}
	s.plainDecoder.decodePlain(want, s.codes[:n])
	if _, err := s.decoder.Decode(got, s.codes[:n]); err != nil || !slices.Equal(got, want) || s.decoder.state != s.plainDecoder.state {
		t.Fatalf("decoded %v, %v\nwant    %v\nstate %v\nwant  %v", got, err, want, s.decoder.state, s.plainDecoder.state)
	}
	s.pcm, s.codes = s.pcm[2*n:], s.codes[n:]
}

// alone checks n octets outside a batch.
func (s *stream) alone(t *testing.T, n int) {
	t.Helper()
	encoded := make([]byte, n)
	if _, err := s.encoder.Encode(encoded, s.pcm[:2*n]); err != nil {
		t.Fatal(err)
	}
	s.check(t, encoded)
}

type batches struct {
	encoders EncoderBatch
	decoders DecoderBatch
}

func (b *batches) run(streams ...*stream) {
	for lane, s := range streams {
		b.encoders.Load(lane, s.encoder, s.pcm)
		b.decoders.Load(lane, s.decoder, s.codes)
	}
	b.encoders.Run()
	b.decoders.Run()
}

// together checks a frame of each stream.
func (b *batches) together(t *testing.T, streams ...*stream) {
	t.Helper()
	b.run(streams...)
	encoded := make([]byte, FrameOctets)
	for lane, s := range streams {
		b.decoders.Store(lane, s.decoder)
		if !b.encoders.Store(lane, s.encoder, encoded) || !s.decoder.Prepared(s.codes[:FrameOctets]) {
			t.Fatalf("lane %d has no result", lane)
		}
		s.check(t, encoded)
	}
}

// Streams change lanes, and leave the batch for payloads of any length.
func TestLanesAreBitExact(t *testing.T) {
	needVectors(t)
	const rounds, longest = 100, 400
	saturated := map[int]bool{}
	for seed := range uint64(4) {
		r := rand.New(rand.NewPCG(seed, 722))
		var b batches
		var streams []*stream
		for range Lanes + 1 {
			streams = append(streams, newStream(harshAudio(r, 2*rounds*longest), harshCodes(r, rounds*longest)))
		}
		for range rounds {
			r.Shuffle(len(streams), func(i, j int) { streams[i], streams[j] = streams[j], streams[i] })
			b.together(t, streams[:min(1+r.IntN(2*Lanes), Lanes)]...)
			streams[Lanes].alone(t, r.IntN(longest))
			for _, s := range streams {
				saturated[s.decoder.low.zeroPart] = true
			}
		}
	}
	if !saturated[32767] || !saturated[-32768] {
		t.Error("the input did not saturate the predictor in both directions")
	}
}

func FuzzLanes(f *testing.F) {
	needVectors(f)
	for _, pattern := range [][]byte{{0}, {0x04}, {0xa0}, {0xa0, 0x04}, {0xff, 0x7f, 0x00, 0x80}, codectest.Octets(500)} {
		f.Add(pattern, []byte{0x00, 0x80}, uint8(len(pattern)))
	}
	f.Fuzz(func(t *testing.T, first, second []byte, lead uint8) {
		const frames = 8
		s, b := newStream(nil, nil), new(batches)
		for _, pattern := range [][]byte{first, second} {
			if len(pattern) == 0 {
				continue
			}
			n := 4 * (int(lead) + frames*FrameOctets)
			s.codes = bytes.Repeat(pattern, 1+n/len(pattern))[:n]
			s.pcm = codectest.PCM(s.codes)
			s.alone(t, int(lead))
			for range frames {
				b.together(t, s)
			}
		}
	})
}

func TestOutdatedResultsAreDiscarded(t *testing.T) {
	needVectors(t)
	frame := codectest.Octets(FrameOctets)
	s, b := newStream(codectest.PCM(codectest.Octets(8000)), bytes.Repeat(frame, 10)), new(batches)
	dst := make([]byte, FrameOctets)

	b.run(s)
	s.alone(t, FrameOctets)
	b.decoders.Store(0, s.decoder)
	if s.decoder.Prepared(frame) || b.encoders.Store(0, s.encoder, dst) {
		t.Error("stored into a stream that was used after Load")
	}

	b.together(t, s)
	s.alone(t, FrameOctets) // the same payload again: a guess counts once

	b.run(s)
	s.encoder.CopyState(s.plainEncoder)
	if b.encoders.Store(0, s.encoder, dst) {
		t.Error("stored into an encoder whose state was replaced")
	}
	b.decoders.Store(0, s.decoder)
	s.codes[FrameOctets-1]++ // another packet comes first, then the one that was guessed
	s.alone(t, FrameOctets)
	s.alone(t, FrameOctets)
}

// BenchmarkFrame encodes or decodes 20 ms of noise. The input is too long for the branch predictor to learn.
func BenchmarkFrame(b *testing.B) {
	needVectors(b)
	const frames = 500
	codes := codectest.Octets(4 * frames * FrameOctets)
	audio, batch := codectest.PCM(codes), new(batches)
	var streams [Lanes]*stream
	for i := range streams {
		streams[i] = newStream(nil, nil)
	}
	pcm, payload, e, d := make([]int16, FrameSamples), make([]byte, FrameOctets), streams[0].encoder, streams[0].decoder
	run := func(name string, lanes int, do func([]int16, []byte)) {
		b.Run(name, func(b *testing.B) {
			for i := 0; b.Loop(); i = (i + 1) % frames {
				do(audio[i*FrameSamples:][:FrameSamples], codes[i*FrameOctets:][:FrameOctets])
			}
			b.ReportMetric(float64(b.Elapsed())/float64(b.N*lanes), "ns/frame")
		})
	}
	run("encode/plain", 1, func(in []int16, _ []byte) { e.encodePlain(payload, in) })
	run("encode/alone", 1, func(in []int16, _ []byte) { _, _ = e.Encode(payload, in) })
	run("encode/batch", Lanes, func(in []int16, _ []byte) {
		for lane, s := range streams {
			batch.encoders.Load(lane, s.encoder, in)
		}
		batch.encoders.Run()
		for lane, s := range streams {
			batch.encoders.Store(lane, s.encoder, payload)
		}
	})
	run("decode/plain", 1, func(_ []int16, in []byte) { d.decodePlain(pcm, in) })
	run("decode/alone", 1, func(_ []int16, in []byte) { _, _ = d.Decode(pcm, in) })
	run("decode/batch", Lanes, func(_ []int16, in []byte) {
		for lane, s := range streams {
			batch.decoders.Load(lane, s.decoder, in)
		}
		batch.decoders.Run()
		for lane, s := range streams {
			batch.decoders.Store(lane, s.decoder)
			_, _ = s.decoder.Decode(pcm, in)
		}
	})
}
