package chatfiles

import (
	"bytes"
	"context"
	"errors"
	"io"
	"os"
	"reflect"
	"strings"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/hashicorp/go-hclog"
	"github.com/jonboulle/clockwork"

	"github.com/conclave-voice/conclave/conference/textlog"
	"github.com/conclave-voice/conclave/store"
	"github.com/conclave-voice/conclave/testenv/wiretest"
)

func config(t *testing.T) Config {
	return Config{MaxSize: unit, Space: Shares * unit, Dir: t.TempDir(), Clock: clockwork.NewRealClock(), Logger: hclog.NewNullLogger(),
		Keys: func() [][]byte { return [][]byte{[]byte("secret")} }}
}

func upload(s *Service, f File) (File, error) {
	receipt, err := s.Store(Ticket{File: f}, bytes.NewReader(make([]byte, f.Size)))
	if err != nil {
		return f, err
	}
	ticket, err := s.Verify(Receipt, receipt)
	return ticket.File, err
}

func expect(t *testing.T, what string, err, want error) {
	t.Helper()
	if !errors.Is(err, want) {
		t.Fatalf("%s: got %v, want %v", what, err, want)
	}
}

func TestLimits(t *testing.T) {
	c := config(t)
	s := New(c)
	for size, want := range map[int64]error{-1: ErrSize, 0: ErrSize, unit: nil, unit + 1: ErrSize} {
		expect(t, "a size", s.Check(File{Size: size}), want)
	}
	_, err := s.Store(Ticket{File: File{Size: 9, Customer: "a"}}, strings.NewReader("short"))
	expect(t, "an aborted upload", err, io.EOF)
	for _, step := range []struct {
		customer store.CustomerID
		want     error
	}{{"a", nil}, {"a", ErrNoSpace}, {"b", nil}, {"c", nil}, {"d", nil}, {"e", ErrNoSpace}} {
		_, err := upload(s, File{Size: 1, Customer: step.customer})
		expect(t, "customer "+string(step.customer), err, step.want)
	}
	if names, err := os.ReadDir(c.Dir); err != nil || len(names) > 0 {
		t.Errorf("a crash would leave %v: %v", names, err)
	}

	c.Space = 1 << 40
	s = New(c)
	_, err = s.disk.reserve(File{Size: textlog.MaxFileBytes, Conference: "full"})
	expect(t, "filling a conference", err, nil)
	expect(t, "a full conference", s.Check(File{Size: 1, Conference: "full"}), ErrNoSpace)
	expect(t, "another conference", s.Check(File{Size: 1, Conference: "other"}), nil)

	c.MinFree = 1 << 62
	_, err = upload(New(c), File{Size: 1})
	expect(t, "a full disk", err, ErrNoSpace)
	c.MaxSize = 0
	expect(t, "turned off", New(c).Check(File{Size: 1}), ErrOff)
}

func TestUnpostedUploadsFillOnlyTheGuestsShare(t *testing.T) {
	c, clock := config(t), clockwork.NewFakeClock()
	c.Space, c.Clock = 2<<30, clock
	s, start := New(c), clock.Now()
	defer s.disk.deleteUnwanted(0)
	flood := func(from store.ParticipantID, in store.ConferenceID, since time.Time, want int) {
		t.Helper()
		f := File{Size: 1, Room: "weekly", Conference: in, From: from, At: clock.Now(), Guest: textlog.Guest{Network: "office", Since: since}}
		for range want {
			_, err := upload(s, f)
			expect(t, string(from), err, nil)
		}
		_, err := upload(s, f)
		expect(t, "one more of "+string(from), err, ErrNoSpace)
		clock.Advance(time.Second)
	}
	flood("guest", "first", start, 20)
	flood("rejoined", "first", clock.Now(), 20)
	flood("colleague", "first", start, 10)
	flood("rejoined again", "second", clock.Now(), 0)
	expect(t, "an outsider", s.Check(File{Size: 1, Room: "weekly", Guest: textlog.Guest{Network: "home"}}), nil)
	expect(t, "another room", s.Check(File{Size: 1, Room: "daily", Guest: textlog.Guest{Network: "office"}}), nil)
	clock.Advance(keepUnwanted)
	s.disk.deleteUnwanted(keepUnwanted)
	flood("guest", "first", start, 20)
}

// cluster connects services in memory.
type cluster struct {
	nodes []func(string) (io.ReadSeekCloser, error)
}

func (c *cluster) Serve(open func(string) (io.ReadSeekCloser, error)) {
	c.nodes = append(c.nodes, open)
}

func (c *cluster) Open(_ context.Context, id string) (io.Reader, bool) {
	for _, open := range c.nodes {
		if content, err := open(id); err == nil {
			return content, true
		}
	}
	return nil, false
}

// A file is uploaded to a node without pages. It moves to the node with the pages, or stays if that is full.
func TestAFileLastsAsLongAsItsMeeting(t *testing.T) {
	for space, copied := range map[int64]int64{Shares * unit: unit, 0: 0} {
		synctest.Test(t, func(t *testing.T) {
			c := config(t)
			c.Peers = &cluster{}
			receiver := New(c)
			c.Space = space
			ingress := New(c)
			file, err := upload(receiver, File{Size: 5})
			expect(t, "the upload", err, nil)
			var chat atomic.Value
			chat.Store([]File{file})
			go receiver.Run(t.Context(), func() []File { return nil })
			go ingress.Run(t.Context(), func() []File { return chat.Load().([]File) })

			time.Sleep(10 * keepUnwanted)
			_, err = ingress.Open(t.Context(), file.ID)
			if err != nil || ingress.Used() != copied || receiver.Used() != unit-copied {
				t.Errorf("in the meeting, the receiver has %d bytes and the ingress %d: %v", receiver.Used(), ingress.Used(), err)
			}
			chat.Store([]File{})
			time.Sleep(keepUnwanted + 2*checkInterval)
			_, err = ingress.Open(t.Context(), file.ID)
			if !errors.Is(err, ErrNotFound) || ingress.Used()+receiver.Used() != 0 {
				t.Errorf("after it, the receiver has %d bytes and the ingress %d: %v", receiver.Used(), ingress.Used(), err)
			}
		})
	}
}

func TestCleanName(t *testing.T) {
	for name, want := range map[string]string{
		`<b>"München".pdf`: `<b>"München".pdf`, `../a\b`: "_a_b", "a\r\n\x00b": "ab", "a\u202efdp.exe": "afdp.exe", " .. ": "file",
		"a.pdf \u00a0   .exe":             "a.pdf .exe",
		strings.Repeat("ü", 300) + ".txt": strings.Repeat("ü", 88) + "…" + strings.Repeat("ü", 8) + ".txt",
	} {
		if got := CleanName(name); got != want {
			t.Errorf("%q: got %q, want %q", name, got, want)
		}
	}
}

func TestTicketFormat(t *testing.T) {
	wiretest.Check(t, "testdata/ticket.golden", map[string]reflect.Type{"ticket": reflect.TypeFor[Ticket]()})
}
