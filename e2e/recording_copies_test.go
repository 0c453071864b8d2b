package e2e

import (
	"context"
	"io"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/conclave-voice/conclave/testenv/baresip"
	"github.com/conclave-voice/conclave/testenv/loopback"
	"github.com/conclave-voice/conclave/testenv/node"
	"github.com/conclave-voice/conclave/testenv/seaweedfs"
	"github.com/conclave-voice/conclave/testenv/tone"
)

// recordTwo records two callers who are in a room, with their tracks.
func recordTwo(t *testing.T, ctx context.Context, n *node.Node, room string, one, two *baresip.Phone) recorded {
	t.Helper()
	must(t, one.Hears(ctx, tone.Caller(2), time.Second))
	command(t, ctx, n, "recordings", "start", room, "--tracks")
	listensOn(t, ctx, one, 2*time.Second)
	command(t, ctx, n, "recordings", "stop", room)
	must(t, one.Hangup(ctx))
	must(t, two.Hangup(ctx))
	return finished(t, ctx, n, 0, 1)
}

// playsTwo checks the mix, the tracks and a range of such a recording.
func playsTwo(t *testing.T, ctx context.Context, n *node.Node, r recorded) {
	t.Helper()
	mixes, tracks := download(t, ctx, n, r)
	if !has(mixes[0], 1) || !has(mixes[0], 2) || len(tracks) != 2 {
		t.Errorf("the mix has caller 1: %v, caller 2: %v; %d tracks", has(mixes[0], 1), has(mixes[0], 2), len(tracks))
	}
	url := n.API() + "/api/v1/recordings/" + r.ID + "/segments/" + r.Segments[0].ID + "/audio"
	request, err := http.NewRequestWithContext(ctx, http.MethodGet, url, nil)
	must(t, err)
	request.Header = http.Header{"Authorization": {"Bearer " + n.Token()}, "Range": {"bytes=8-11"}, "Connection": {"close"}}
	answer, err := http.DefaultClient.Do(request)
	must(t, err)
	defer answer.Body.Close()
	if part, err := io.ReadAll(answer.Body); err != nil || answer.StatusCode != http.StatusPartialContent || string(part) != "WAVE" {
		t.Errorf("a range: %s, %q, %v", answer.Status, part, err)
	}
}

// awaitCopies waits until the only recording is at these places, as a node reports them.
func awaitCopies(t *testing.T, ctx context.Context, n *node.Node, want ...string) {
	t.Helper()
	await(t, ctx, "the segment is at "+strings.Join(want, ", "), func() (places []string, done bool) {
		s := recordings(t, ctx, n)[0].Segments[0]
		for _, c := range s.Copies {
			places = append(places, c.Node)
		}
		if s.InBucket {
			places = append(places, "bucket")
		}
		return places, slices.Equal(places, want)
	})
}

// The writer of a finished recording is killed, and every other node still plays it. When the writer is back without its files, it
// gets them from the copy. A removal reaches the copy although its node is off at the time.
func TestRecordingOutlivesItsNode(t *testing.T) {
	t.Parallel()
	node.Several(t)
	ctx := within(t, 240*time.Second)
	c := startCluster(t, ctx, []string{"a1", "a2"}, []string{"b1"})
	far := c.nodes["b1"]
	r := recordTwo(t, ctx, far, "Weekly", c.call(1, "a1"), c.call(2, "a1"))
	name := r.Segments[0].Node.Node
	writer, bystander := c.nodes[name], c.nodes[map[string]string{"a1": "a2", "a2": "a1"}[name]]
	awaitCopies(t, ctx, bystander, name, "b1")

	writer.Kill9()
	playsTwo(t, ctx, far, r)
	playsTwo(t, ctx, bystander, r)
	must(t, far.AwaitMetric(ctx, "conclave_recording_segments_single_copy", nil, func(v float64) bool { return v == 1 }))

	must(t, os.RemoveAll(filepath.Join(writer.DataDir(), "recordings")))
	must(t, writer.StartAgain())
	awaitCopies(t, ctx, far, name, "b1")
	playsTwo(t, ctx, writer, r)

	far.Kill9()
	command(t, ctx, bystander, "recordings", "remove", r.ID)
	must(t, far.StartAgain())
	await(t, ctx, "the copy is deleted", func() ([]string, bool) {
		files, err := filepath.Glob(filepath.Join(far.DataDir(), "recordings", "copies", "b1", "held", "*"))
		return files, err == nil && len(files) == 0
	})
}

// With a bucket, a finished recording leaves the node, plays from the bucket, and is deleted there when it is removed.
func TestRecordingInABucket(t *testing.T) {
	store := seaweedfs.Start(t) // not in parallel: beside a browser, it is too slow for doctor
	ctx := within(t, 240*time.Second)
	flags := []string{"--recording-bucket", store.URL + "/conclave", "--recording-bucket-key-file", store.KeyFile}
	doctor := func() string {
		args := append([]string{"doctor", "--data", t.TempDir(), "--sip", loopback.Address(loopback.Ports(t, 1))}, flags...)
		out, _ := exec.CommandContext(ctx, node.Program(t), args...).CombinedOutput()
		return strings.Join(strings.Fields(string(out)), " ") // other checks decide its exit code
	}
	if out := doctor(); !strings.Contains(out, "ok bucket") {
		t.Errorf("doctor: %s", out)
	}
	n := startRun(t, ctx, flags...)
	addRoom(t, ctx, n, "Sales", "123456", "987654")
	one, two := phone(t, 1, baresip.Options{}), phone(t, 2, baresip.Options{})
	dialIn(t, ctx, n, one, guestCode)
	dialIn(t, ctx, n, two, guestCode)
	r := recordTwo(t, ctx, n, "Sales", one, two)
	awaitCopies(t, ctx, n, "bucket")
	playsTwo(t, ctx, n, r)
	command(t, ctx, n, "recordings", "film", r.ID, "--dir", t.TempDir())

	command(t, ctx, n, "recordings", "remove", r.ID)
	await(t, ctx, "the bucket is empty", func() ([]string, bool) {
		keys, err := store.Keys(ctx)
		return keys, err == nil && len(keys) == 0
	})
	store.Process.Kill()
	if out := doctor(); !strings.Contains(out, "error bucket") || strings.Contains(out+n.Log(), store.Secret) {
		t.Errorf("doctor without the store, or the secret in a log: %s", out)
	}
}
