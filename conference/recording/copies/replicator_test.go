package copies

import (
	"context"
	"errors"
	"os"
	"path/filepath"
	"runtime"
	"strings"
	"testing"
	"time"

	"golang.org/x/sync/errgroup"
	"golang.org/x/time/rate"

	"github.com/conclave-voice/conclave/store"
)

func TestCopyGoesToAnotherSite(t *testing.T) {
	c := newCluster(t, nil, "a1", "a2", "b1")
	r := c.node("a1").record()
	c.after(0)
	c.heldBy(r, "a1 b1")
	c.node("b1").plays(r)
	at := NewLibrary(c.node("a2").disk).Locate(t.Context(), r.Recording.ID, []store.SegmentID{r.Segment.ID})[r.Segment.ID]
	if len(at.Nodes) != 2 || at.Nodes[0].Node != "a1" || at.Nodes[1].Node != "b1" || at.Bucket {
		t.Errorf("located at %+v", at)
	}
	stranger := Ref{store.NewRecordingID(), r.Segment.ID}
	if _, err := NewLibrary(c.node("b1").disk).Open(t.Context(), stranger, store.FormatWAV, ""); !errors.Is(err, store.ErrNotFound) {
		t.Errorf("the segment is read as one of another recording: %v", err)
	}
}

func TestRunCopiesWithoutWaitingForATick(t *testing.T) {
	c := newCluster(t, nil, "a1", "b1")
	ctx, stop := context.WithTimeout(t.Context(), time.Minute)
	var running errgroup.Group
	running.Go(func() error { return c.node("a1").replicator.Run(ctx) })
	r := c.node("a1").record()
	for c.holders(r) != "a1 b1" && ctx.Err() == nil {
		runtime.Gosched()
	}
	stop()
	c.must(running.Wait())
	c.heldBy(r, "a1 b1")
}

func TestCopyMovesWhenTheOtherSiteIsBack(t *testing.T) {
	c := newCluster(t, nil, "a1", "a2", "b1")
	c.node("b1").off = true
	r := c.node("a1").record()
	c.after(0)
	c.heldBy(r, "a1 a2")
	c.node("b1").start()
	c.after(0)
	c.heldBy(r, "a1 b1")
}

func TestCopyIsMadeAnew(t *testing.T) {
	for name, step := range map[string]struct {
		event func(*cluster)
		wait  time.Duration
		want  string
	}{
		"not for a reboot": {func(c *cluster) { c.node("b1").off = true }, replaceAfter - time.Second, "a1 b1"},
		"not when all restart": {func(c *cluster) {
			c.node("b1").off, c.node("b1").removed = true, true // a1 has not met it yet
			c.node("a1").start()
		}, 0, "a1 b1"},
		"holder stays down":         {func(c *cluster) { c.node("b1").off = true }, replaceAfter, "a1 a2 b1"},
		"holder is removed":         {func(c *cluster) { c.node("b1").off, c.node("b1").removed = true, true }, 0, "a1 a2 b1"},
		"writer is removed":         {func(c *cluster) { c.node("a1").off, c.node("a1").removed = true, true }, 0, "a1 a2 b1"},
		"holder loses its disk":     {func(c *cluster) { c.node("b1").config.Dir = c.TempDir(); c.node("b1").start() }, 0, "a1 b1"},
		"writer loses its disk":     {func(c *cluster) { c.node("a1").config.Dir = c.TempDir(); c.node("a1").start() }, 0, "a1 b1"},
		"files are deleted by hand": {func(c *cluster) { c.must(c.node("b1").disk.root.RemoveAll("copies")) }, verifyEvery, "a1 b1"},
	} {
		t.Run(name, func(t *testing.T) {
			c := newCluster(t, nil, "a1", "a2", "b1")
			r := c.node("a1").record()
			c.after(0)
			step.event(c)
			c.after(step.wait)
			c.heldBy(r, step.want)
		})
	}
}

func TestSurplusCopyIsDeletedOnlyIfTheOthersConfirmTheirs(t *testing.T) {
	for _, diskLost := range []bool{false, true} {
		c := newCluster(t, nil, "a1", "a2", "b1")
		r, b1 := c.node("a1").record(), c.node("b1")
		c.after(0)
		b1.off = true
		c.after(replaceAfter)
		want := "a1 b1"
		if diskLost {
			b1.config.Dir, want = t.TempDir(), "a1 a2"
		}
		b1.start()
		c.node("a2").replicator.pass(t.Context(), promptLane)
		c.heldBy(r, want)
	}
}

func TestSegmentsWithoutCopiesArePickedUp(t *testing.T) {
	c := newCluster(t, nil, "a1", "b1")
	a1, b1 := c.node("a1"), c.node("b1")
	a1.unmet, b1.unmet = true, true
	r := a1.record()
	c.after(100 * 24 * time.Hour)
	a1.unmet = false
	a1.start()
	c.after(0)
	if s := a1.replicator.Stats(); s.Single != 1 || !s.SingleSince.Equal(c.clock.Now()) || s.Failures != 0 {
		t.Errorf("before the other node has joined: %+v", s)
	}
	b1.unmet = false
	c.after(0)
	c.heldBy(r, "a1 b1")
	if s := a1.replicator.Stats(); s.Held != 1 || s.Single != 0 || !s.SingleSince.IsZero() {
		t.Errorf("after that: %+v", s)
	}
}

func TestNoSecondCopyIsExpectedOfASingleNode(t *testing.T) {
	c := newCluster(t, nil, "a1")
	c.node("a1").record()
	c.after(0)
	if s := c.node("a1").replicator.Stats(); s.Single != 1 || !s.SingleSince.IsZero() {
		t.Errorf("%+v", s)
	}
}

func TestTransferResumesAfterACutAndRestarts(t *testing.T) {
	c := newCluster(t, nil, "a1", "b1")
	r, sent, cut := c.node("a1").record(), 0, true
	c.onChunk = func(chunk *Chunk) error {
		if chunk.Name != "mix.wav" {
			return nil
		} else if cut && chunk.Offset > 0 {
			return errors.New("cut")
		}
		sent += len(chunk.Data)
		return nil
	}
	c.after(0)
	c.heldBy(r, "a1")
	cut = false
	c.node("a1").start()
	c.node("b1").start()
	c.after(0)
	c.heldBy(r, "a1 b1")
	if sent != len(r.mix) {
		t.Errorf("%d bytes were sent for a file of %d", sent, len(r.mix))
	}
}

func TestDamageDoesNotSpread(t *testing.T) {
	c := newCluster(t, nil, "a1", "b1")
	a1 := c.node("a1")
	r := a1.record()
	c.onChunk = func(chunk *Chunk) error {
		if chunk.Offset == chunkSize {
			chunk.Data[0]++
		}
		return nil
	}
	c.after(0)
	if s := a1.replicator.Stats(); s.Single != 1 || !strings.Contains(s.LastError, "checksum") {
		t.Errorf("damaged on the way: %+v", s)
	}
	c.onChunk = nil
	mix := filepath.Join(a1.config.Dir, r.Segment.Path, "mix.wav")
	c.must(os.WriteFile(mix, make([]byte, len(r.mix)), 0o600))
	c.after(retryAfter)
	if s := a1.replicator.Stats(); s.Single != 1 || s.Failures != 2 {
		t.Errorf("damaged on the disk: %+v", s)
	}
	c.must(os.WriteFile(mix, r.mix, 0o600))
	c.after(retryAfter)
	c.heldBy(r, "a1 b1")
}

func TestCopiesKeepToDiskAndBandwidthLimits(t *testing.T) {
	c := newCluster(t, nil, "a1", "a2", "b1")
	a1, b1 := c.node("a1"), c.node("b1")
	const allowance = 10 << 20
	a1.config.Limit, b1.config.MinFree = rate.NewLimiter(1, allowance), 1<<50
	a1.start()
	b1.start()
	r := a1.record()
	c.after(0)
	c.heldBy(r, "a1 a2")
	if used := allowance - a1.config.Limit.Tokens(); used < float64(len(r.mix)) {
		t.Errorf("%v bytes of the rate limit were used for %d", used, len(r.mix))
	}
}

func TestMalformedTransfersAreRefused(t *testing.T) {
	d := newCluster(t, nil, "a1").node("a1").disk
	ref := Ref{store.NewRecordingID(), store.NewSegmentID()}
	offer := func(r Ref, name string) error {
		_, err := d.Offer(t.Context(), Offer{r, []File{{Name: name, Size: 2}}})
		return err
	}
	if err := offer(ref, "mix.wav"); err != nil {
		t.Fatal(err)
	}
	for what, err := range map[string]error{
		"a path as id":       offer(Ref{ref.Recording, "../held"}, "mix.wav"),
		"a path as name":     offer(ref, "../mix.wav"),
		"another kind":       offer(ref, holdersFile),
		"a file not offered": d.Write(Chunk{Ref: ref, Name: "ann.wav"}),
		"beyond the end":     d.Write(Chunk{Ref: ref, Name: "mix.wav", Offset: 2, Data: []byte{1}}),
	} {
		if !errors.Is(err, store.ErrInvalid) {
			t.Errorf("%s: %v", what, err)
		}
	}
}
