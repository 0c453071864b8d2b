package soundfile

import (
	"math"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/hashicorp/go-hclog"

	"github.com/conclave-voice/conclave/internal/isolate"
	"github.com/conclave-voice/conclave/media/codec/g729"
	"github.com/conclave-voice/conclave/testenv/tools"
)

func TestRawG729IsConvertedByAChild(t *testing.T) {
	library, err := g729.Open()
	if err != nil {
		tools.Missing(t, "%v", err)
	}
	encoder, err := library.NewEncoder(false)
	if err != nil {
		t.Fatal(err)
	}
	defer encoder.Close()
	pcm := make([]int16, 8000)
	for i := range pcm {
		pcm[i] = int16(8000 * math.Sin(2*math.Pi*440*float64(i)/8000))
	}
	var file []byte
	for frame := range slices.Chunk(pcm, g729Samples) {
		octets := make([]byte, 2*g729Octets)
		n, err := encoder.Encode(octets, frame)
		if err != nil {
			t.Fatal(err)
		}
		file = append(file, octets[:n]...)
	}
	conversion := Conversion{Name: "a.G729", Longest: time.Minute, Rate: 16000}
	out, err := Convert(t.Context(), isolate.NewWorkers(hclog.NewNullLogger()), "acme", conversion, file)
	if err != nil {
		t.Fatal(err)
	}
	s, _ := Decode("", WAV(out.PCM, 16000, true), 0)
	if level, rest := purity(s); out.Found.Round(10*time.Millisecond) != time.Second || level < -20 || rest > level-10 {
		t.Errorf("%v, sine at %.1f dBFS, rest at %.1f", out.Found, level, rest)
	}
}

func TestRawG729HasWholeFrames(t *testing.T) {
	if _, err := Open("a.g729", make([]byte, 22), 0); err == nil || !strings.Contains(err.Error(), "silence suppression") {
		t.Error(err)
	}
}
