package film

import (
	"bytes"
	"context"
	"io"
	"os"
	"path/filepath"
	"sync/atomic"
	"testing"
	"time"

	"github.com/hashicorp/go-hclog"
	"github.com/jonboulle/clockwork"

	"github.com/conclave-voice/conclave/media/soundfile"
	"github.com/conclave-voice/conclave/store"
	"github.com/conclave-voice/conclave/store/sqlstore"
	"github.com/conclave-voice/conclave/store/sqlstore/sqltest"
	"github.com/conclave-voice/conclave/testenv/tools"
)

var t0 = time.Date(2026, 3, 1, 10, 0, 0, 0, time.UTC)

// fixture is a node's Service with a database, and segments in directories.
type fixture struct {
	*testing.T
	Service
	db    *sqlstore.Store
	clock *clockwork.FakeClock
	spare atomic.Int64
	log   bytes.Buffer
}

func newFixture(t *testing.T) *fixture {
	tools.Need(t, tools.FFmpeg)
	t.Parallel()
	f := &fixture{T: t, db: sqltest.SQLite(t), clock: clockwork.NewFakeClockAt(t0.Add(time.Hour))}
	f.spare.Store(1 << 30)
	var err error
	f.Maker, err = NewMaker(Config{Dir: t.TempDir(), FFmpeg: "ffmpeg", Spare: func() (int64, error) { return f.spare.Load(), nil },
		Store: f.db, Files: directories{}, Clock: f.clock, Logger: hclog.New(&hclog.LoggerOptions{Output: io.MultiWriter(&f.log, t.Output())})})
	f.must(err)
	t.Cleanup(func() { f.must(f.Maker.Run(t.Context())) }) // the context is done, so this only stops the work
	return f
}

func (f *fixture) must(err error) {
	f.Helper()
	if err != nil {
		f.Fatal(err)
	}
}

// unresponsive is the path of a segment whose node never answers.
const unresponsive = "unresponsive"

type directories struct{}

func (directories) Open(ctx context.Context, s store.RecordingSegment, f store.RecordingFormat,
	track store.ParticipantID) (io.ReadSeekCloser, error) {
	if s.Path == unresponsive {
		<-ctx.Done()
	}
	return os.Open(filepath.Join(s.Path, string(track)+"."+string(f)))
}

func (f *fixture) customer(name string) store.CustomerID {
	c := store.Customer{ID: store.NewCustomerID(), Name: name, CreatedAt: t0}
	f.must(f.db.CreateCustomer(f.Context(), c))
	return c.ID
}

// segment writes one with a beep of 200 ms, and returns its directory.
func (f *fixture) segment(rate int, length, beep time.Duration) string {
	dir, samples := f.TempDir(), make([]int16, int(length.Seconds()*float64(rate)))
	for i := range rate / 5 {
		samples[int(beep.Seconds()*float64(rate))+i] = int16(i/8%2*20000 - 10000)
	}
	f.must(os.WriteFile(filepath.Join(dir, "mix.wav"), soundfile.WAV(samples, rate, true), 0o600))
	f.must(os.WriteFile(filepath.Join(dir, "segment.json"), []byte("{}"), 0o600))
	return dir
}

// record stores a finished recording, whose segments of one length begin a minute apart.
func (f *fixture) record(c store.CustomerID, length time.Duration, dirs ...string) store.Recording {
	r := store.Recording{ID: store.NewRecordingID(), CustomerID: c, RoomID: store.NewRoomID(), ConferenceID: store.NewConferenceID(),
		Format: store.FormatWAV, StartedAt: t0, StoppedAt: t0.Add(10 * time.Minute)}
	f.must(f.db.PutRecording(f.Context(), r))
	for i, dir := range dirs {
		start := t0.Add(time.Duration(i) * time.Minute)
		f.must(f.db.PutSegment(f.Context(), store.RecordingSegment{ID: store.NewSegmentID(), RecordingID: r.ID, Number: i + 1,
			ConferenceID: r.ConferenceID, Place: store.Place{Node: "n1"}, Path: dir, StartedAt: start, EndedAt: start.Add(length),
			Length: length, Octets: 1}))
	}
	return r
}

// say adds a line of half a second to the transcript, which has the recording's id.
func (f *fixture) say(r store.Recording, at time.Duration, speaker, text string) {
	f.must(f.db.Deliver(f.Context(), store.Batch{Spoken: []store.SpokenLine{{
		Transcript: store.Transcript{ID: store.TranscriptID(r.ID), CustomerID: r.CustomerID, StartedAt: t0},
		Line: store.TranscriptLine{ID: at.String(), ConferenceID: r.ConferenceID, Speaker: speaker, Text: text,
			StartedAt: t0.Add(at), EndedAt: t0.Add(at + time.Second/2)}}}}))
}

func (f *fixture) source(r store.Recording) Source {
	s, err := Load(f.Context(), f.db, store.Scope{}, r.ID)
	f.must(err)
	return s
}

// await requests a film, and expects the work on it to end in a state.
func (f *fixture) await(r store.Recording, want State) Status {
	f.Helper()
	for source, poll := f.source(r), time.Tick(20*time.Millisecond); ; <-poll {
		switch status, err := f.Start(f.Context(), source); {
		case status.State == want:
			return status
		case status.State != Waiting && status.State != Making:
			f.Fatalf("%+v, %v; want %s", status, err, want)
		}
	}
}

// files returns the contents of the node's directory, which must be so many.
func (f *fixture) files(want int) []string {
	f.Helper()
	names, err := filepath.Glob(filepath.Join(f.Maker.config.Dir, "*"))
	if len(names) != want {
		f.Fatalf("the directory has %v, want %d files: %v", names, want, err)
	}
	return names
}
