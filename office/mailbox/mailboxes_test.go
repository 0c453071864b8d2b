package mailbox

import (
	"context"
	"errors"
	"fmt"
	"math"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/hashicorp/go-hclog"

	"github.com/conclave-voice/conclave/office/mailbox/clips"
	"github.com/conclave-voice/conclave/store"
)

var words = sound(440, 2*time.Second)

func TestMessageOutlivesItsNode(t *testing.T) {
	c := newCluster(t, "a1", "a2", "b1")
	long := sound(440, time.Minute) // more than one chunk
	c.nodes["a1"].leave("m", long)
	if got := c.holders(); !slices.Equal(got, []string{"a1", "a2"}) {
		t.Errorf("at the end of the call the audio is at %v", got)
	}
	c.shareRecords()
	c.cut.Store("a1", true)
	c.nodes["a2"].plays(long)
	c.nodes["b1"].plays(long)
}

func TestEachSiteHasTwoCopies(t *testing.T) {
	c := newCluster(t, "a1", "b1", "b2", "b3", "c1")
	c.nodes["a1"].leave("m", words)
	c.settle()
	holders := strings.Join(c.holders(), "")
	if strings.Count(holders, "b") != 2 || !strings.Contains(holders, "c1") {
		t.Errorf("the audio is at %v", holders)
	}
	c.cut.Store("c1", true)
	c.nodes["c1"].plays(words)
}

func TestMessageOfASiteThatIsCutOff(t *testing.T) {
	c := newCluster(t, "a1", "b1")
	a, b := c.nodes["a1"], c.nodes["b1"]
	c.cut.Store("a1", true)
	m := a.leave("m", words)
	a.plays(words)
	if _, err := b.Audio(t.Context(), m.Audio); !errors.Is(err, clips.ErrUnavailable) {
		t.Errorf("during the cut: %v", err)
	}
	c.cut.Clear()
	c.settle()
	c.cut.Store("a1", true)
	b.plays(words)
}

func TestRecordingContinuesAtAnotherNode(t *testing.T) {
	c := newCluster(t, "a1", "a2", "a3")
	rest := sound(700, time.Second)
	c.nodes["a1"].dies(c.nodes["a1"].record("m", words))
	c.nodes["a3"].leave("m", rest)
	c.cut.Clear()
	c.settle()
	for _, n := range c.nodes {
		n.plays(slices.Concat(words, rest))
	}
	c.must(c.nodes["a2"].Delete(bob, "m"))
	c.settle()
	if len(c.holders()) > 0 {
		t.Errorf("audio is left at %v", c.holders())
	}
}

func TestSupersededRecordingDeliversNothing(t *testing.T) {
	c := newCluster(t, "a1", "a2")
	frozen := c.nodes["a1"].record("m", words)
	c.must(c.clock.BlockUntilContext(t.Context(), 1)) // its ticker follows its draft
	c.shareRecords()
	continued := sound(700, 3*time.Second)
	c.nodes["a2"].leave("m", continued)
	c.shareRecords()
	if _, err := frozen.Deliver(); !errors.Is(err, errSuperseded) {
		t.Error(err)
	}
	c.nodes["a1"].plays(continued)
}

func TestAbandonedDraftIsDeliveredOnce(t *testing.T) {
	c := newCluster(t, "a1", "b1")
	a, b := c.nodes["a1"], c.nodes["b1"]
	a.dies(a.record("m", words))
	c.clock.Advance(MaxMessage)
	b.deliverAbandoned(t.Context())
	if len(b.Messages(bob)) > 0 {
		t.Fatal("a message was delivered whose caller may still speak")
	}
	c.clock.Advance(abandonedAfter)
	b.deliverAbandoned(t.Context())
	b.plays(words)
	a.deliverAbandoned(t.Context()) // restarted, and still cut off
	c.cut.Clear()
	c.settle()
	a.plays(words)
	if got := c.holders(); !slices.Equal(got, []string{"a1", "b1"}) || a.HasDraft(bob, "m") {
		t.Errorf("the audio is at %v", got)
	}
}

func TestDeletionReachesANodeThatWasUnavailable(t *testing.T) {
	for name, remove := range map[string]func(*node) error{
		"message and greeting": func(n *node) error { return errors.Join(n.Delete(bob, "m"), n.RemoveGreeting(bob)) },
		"user":                 func(n *node) error { return n.config.State.DeleteOwner(bob.Customer, bob.Owner) },
	} {
		c := newCluster(t, "a1", "b1")
		a, b := c.nodes["a1"], c.nodes["b1"]
		a.leave("m", words)
		c.must(errors.Join(a.SetGreeting(t.Context(), bob, words), a.SetGreeting(t.Context(), bob, words)))
		c.settle()
		c.cut.Store("b1", true)
		c.must(remove(a))
		c.clock.Advance(time.Second)
		c.must(b.SetHeard(bob, "m", true))
		c.cut.Clear()
		c.settle()
		c.clock.Advance(orphanLifetime) // b1 has never seen the record of the first greeting
		c.settle()
		if len(c.holders()) > 0 || len(a.Messages(bob)) > 0 || len(b.Messages(bob)) > 0 {
			t.Errorf("%s: audio at %v, and the messages %v", name, c.holders(), b.Messages(bob))
		}
	}
}

func TestOnlySpeechIsKept(t *testing.T) {
	silence := sound(0, 3*time.Second)
	click := sound(440, 40*time.Millisecond)
	c := newCluster(t, "a1")
	n := c.nodes["a1"]
	for name, pcm := range map[string][]int16{
		"nothing": nil, "silence": silence, "clicks": slices.Concat(click, silence, click), "half a second": words[:clips.Rate/2],
	} {
		if _, err := n.record(name, pcm).Deliver(); !errors.Is(err, ErrNoSpeech) {
			t.Errorf("%s: %v", name, err)
		}
		if err := n.SetGreeting(t.Context(), bob, pcm); !errors.Is(err, ErrNoSpeech) {
			t.Errorf("%s as the greeting: %v", name, err)
		}
	}
	c.settle()
	if _, used := n.LastRecipient(bob); used || len(c.holders()) > 0 {
		t.Errorf("used %v, with audio at %v", used, c.holders())
	}
	if m := n.leave("m", slices.Concat(words, silence)); m.Audio.Duration() != 2*time.Second+margin {
		t.Errorf("the message lasts %v", m.Audio.Duration())
	}
}

func TestTapeEndsWithSilenceOrItsLength(t *testing.T) {
	tape := NewTape(time.Minute)
	for i, step := range []struct {
		said []int16
		over bool
	}{{sound(0, MaxSilence-time.Second), false}, {words, false}, {sound(0, MaxSilence-time.Second), false}, {sound(0, time.Second), true},
		{words, false}, {sound(440, time.Minute), true}} {
		speak(tape, step.said)
		if tape.Over() != step.over {
			t.Errorf("step %d: over is %v", i, !step.over)
		}
	}
	if len(tape.Samples()) != clips.Size(time.Minute) {
		t.Errorf("%d samples", len(tape.Samples()))
	}
}

func TestLimits(t *testing.T) {
	c := newCluster(t, "a1")
	n := c.nodes["a1"]
	n.dies(n.record("m", sound(440, MaxMessage-time.Second)))
	if m := n.leave("m", words); m.Audio.Duration() != MaxMessage {
		t.Errorf("a continued message lasts %v", m.Audio.Duration())
	}
	for i := 1; i < MaxMessages; i++ {
		c.must(n.CheckRoom(bob))
		c.must(n.deliver(bob, Message{ID: fmt.Sprint(i)}))
	}
	if err := n.CheckRoom(bob); !errors.Is(err, ErrFull) {
		t.Error(err)
	}
	n.config.Clips.MinFree = math.MaxUint64
	if err := n.CheckRoom(Box{"acme", "ann"}); !errors.Is(err, clips.ErrDiskFull) {
		t.Error(err)
	}
}

func TestCopiesRefuseBadPieces(t *testing.T) {
	s := &clips.Store{Dir: t.TempDir()}
	id := s.Create().ID
	if err := s.Write(clips.Piece{ID: id, Data: []byte("abc")}); err != nil {
		t.Fatal(err)
	}
	for name, p := range map[string]clips.Piece{
		"a path": {ID: "../x"}, "a gap": {ID: id, Offset: 4, Data: []byte("e")}, "before the start": {ID: id, Offset: -1},
		"too long": {ID: id, Data: make([]byte, clips.Size(clips.MaxLength)+1)},
	} {
		if s.Write(p) == nil {
			t.Errorf("%s was written", name)
		}
	}
}

func TestPIN(t *testing.T) {
	c := newCluster(t, "a1")
	n := c.nodes["a1"]
	for _, pin := range []string{"", "123", "12345678901", "12a4"} {
		if err := n.SetPIN(bob, pin); !errors.Is(err, store.ErrInvalid) || n.IsPIN(bob, pin) {
			t.Errorf("%q: %v", pin, err)
		}
	}
	c.must(n.SetPIN(bob, "4711"))
	stored, _ := n.pins.Get(bob.key(""))
	if !n.IsPIN(bob, "4711") || n.IsPIN(bob, "4712") || n.HasPIN(Box{"other", "bob"}) || !strings.HasPrefix(stored, "$2a$") {
		t.Errorf("stored as %q", stored)
	}
	c.must(n.RemovePIN(bob))
	if n.HasPIN(bob) {
		t.Error("the PIN is still there")
	}
}

func TestEmailWaitsForTheDatabase(t *testing.T) {
	c := newCluster(t, "a1")
	n, results, sent := c.nodes["a1"], []error{ErrAddressUnchecked, nil}, make(chan Email, 2)
	e := NewEmailer(EmailConfig{
		Clock: c.clock, Logger: hclog.NewNullLogger(),
		User: func(_ context.Context, name string) (store.SIPUser, store.CustomerID) {
			return store.SIPUser{Username: name, Email: "bob@example.com"}, "acme"
		},
		Send: func(_ context.Context, email Email) (err error) {
			sent <- email
			err, results = results[0], results[1:]
			return err
		},
	})
	m := n.leave("m", words)
	m.From = Caller{Number: "ann", Name: "Ann Lee", Extension: "101"}
	e.Queue(bob, Message{ID: "deleted", To: "bob"})
	e.Queue(bob, m)
	ctx, stop := context.WithCancel(t.Context())
	done := make(chan error)
	go func() { done <- e.Run(ctx, n.Mailboxes) }()
	<-sent
	c.must(c.clock.BlockUntilContext(ctx, 1))
	c.clock.Advance(emailRetry)
	if got := <-sent; got.To != "bob@example.com" || got.Subject != "Voice mail from Ann Lee (101)" || len(got.WAV) != 44+2*len(words) {
		t.Errorf("to %s: %q with %d bytes", got.To, got.Subject, len(got.WAV))
	}
	stop()
	c.must(<-done)
}
