package recording

import (
	"path/filepath"
	"testing"
	"time"

	"github.com/conclave-voice/conclave/conference/mixer"
	"github.com/conclave-voice/conclave/store"
)

// A segment begins with what was said while nobody was recording: no more than that, however long it was listened to.
func TestContinueFromRecentAudio(t *testing.T) {
	s := newStudio(t, nil)
	p := port(t)
	r := NewRecent(true)
	r.Track(p, "ann")
	listen := func(ticks int, frequency float64) {
		for i := range ticks {
			pcm := sine(8000, i, frequency)
			r.Voice(p, 8000, pcm)
			r.Frame(8000, pcm)
		}
	}
	listen(2000, 400)
	listen(50, 700)
	seg := s.recorder.Start(Spec{Recording: store.Recording{ID: "rec", Format: store.FormatWAV, Tracks: true}, Number: 2, Conference: "conf", Before: r, Missing: 2 * time.Second})
	k := &take{Segment: seg, t: t, folder: filepath.Join(s.config.Dir, seg.Row().Path)}
	if began := seg.Row().StartedAt; !began.Equal(t0.Add(-2 * time.Second)) {
		t.Errorf("it begins at %v", began)
	}
	k.written()
	k.play(50, 8000, map[*mixer.Port]float64{p: 1100})
	k.Stop(store.RecordingStopped)
	eventually(t, "it is whole", func() bool { return s.recorder.Stats().Active == 0 })
	for _, name := range []string{"mix", "ann"} {
		pcm := samples(t, filepath.Join(k.folder, name+".wav"))
		if len(pcm) != 3*8000 {
			t.Fatalf("%s has %d samples", name, len(pcm))
		}
		for i, f := range []float64{400, 700, 1100} {
			has(t, name, pcm[i*8000:(i+1)*8000], 8000, map[float64]bool{f: true})
		}
	}
}
