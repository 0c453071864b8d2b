package mirror

import (
	"bytes"
	"os"
	"path/filepath"
	"slices"
	"testing"
	"testing/synctest"
	"time"

	"github.com/hashicorp/go-hclog"

	"github.com/conclave-voice/conclave/store/durable"
)

// reversing stands in for encryption, which is in a package that this one may not import.
type reversing struct{}

func (reversing) Seal(_ string, data []byte) []byte {
	data = bytes.Clone(data)
	slices.Reverse(data)
	return data
}

func (r reversing) Open(label string, data []byte) ([]byte, error) { return r.Seal(label, data), nil }

func openBroadcast(n *network, dir string) *Broadcast {
	return OpenBroadcast(n, &Backlog{Dir: dir, Sealer: reversing{}, Keep: time.Hour}, hclog.NewNullLogger())
}

func TestChangesForAnAbsentNodeSurviveRestarts(t *testing.T) {
	const all = "first\nsecond\n"
	for absence, want := range map[time.Duration]string{time.Minute: all, 2 * time.Hour: ""} {
		synctest.Test(t, func(t *testing.T) {
			n, dir := newNetwork(t, "near", "far"), t.TempDir()
			near, far := n.peers[0], n.peers[1]
			far.down = true
			runAndShare := func(lines string) []string {
				b := openBroadcast(n, dir)
				defer background(t, b.Run)()
				return b.Share(t.Context(), []byte(lines))
			}
			runAndShare("first\n")
			if file, err := durable.ReadJSON[backlogFile]((&Backlog{Dir: dir}).path(1)); string(file.Sealed) != "\ntsrif" {
				t.Errorf("the disk has %q, %v", file.Sealed, err)
			}
			n.peers = n.peers[:1] // gossip begins anew
			if unreached := runAndShare("second\n"); len(unreached) > 0 {
				t.Errorf("it names %v, which may have been removed", unreached)
			}
			if err := os.WriteFile(filepath.Join(dir, "0"), []byte("damaged"), 0o600); err != nil {
				t.Fatal(err)
			}
			stop := background(t, openBroadcast(n, dir).Run)
			time.Sleep(absence)
			n.with(func() { n.peers, far.down = append(n.peers, far), false })
			time.Sleep(3 * interval)
			stop()
			if left, err := os.ReadDir(dir); string(far.lines) != want || string(near.lines) != all || len(left) > 0 || err != nil {
				t.Errorf("after %v: far has %q, near %q, and the disk %v, %v", absence, far.lines, near.lines, left, err)
			}
		})
	}
}

func TestChangesExpireOneByOne(t *testing.T) {
	for listed, want := range map[bool]string{true: "recent\nnew\n", false: "recent\n"} {
		synctest.Test(t, func(t *testing.T) {
			n, dir := newNetwork(t, "far"), t.TempDir()
			far := n.peers[0]
			far.Reachable = false
			b := openBroadcast(n, dir)
			stop := background(t, b.Run)
			b.Share(t.Context(), []byte("old\n"))
			if !listed {
				n.with(func() { n.peers = nil })
			}
			for _, lines := range []string{"recent\n", "new\n"} {
				time.Sleep(40 * time.Minute)
				b.Share(t.Context(), []byte(lines))
			}
			if _, err := os.Stat(b.backlog.path(1)); err == nil {
				t.Errorf("listed: %t: the expired change is on the disk", listed)
			}
			n.with(func() { n.peers, far.Reachable = []*peer{far}, true })
			time.Sleep(3 * interval)
			stop()
			if string(far.lines) != want {
				t.Errorf("listed: %t: it has got %q", listed, far.lines)
			}
		})
	}
}

func TestAStartRemovesChangesOlderThanADay(t *testing.T) {
	dir := t.TempDir()
	backlog := func() *Backlog { return &Backlog{Dir: dir, Sealer: reversing{}, Keep: 48 * time.Hour} }
	if err := backlog().save(item{1, time.Now().Add(-24 * time.Hour), []byte("old\n")}, []string{"far"}); err != nil {
		t.Fatal(err)
	}
	OpenBroadcast(newNetwork(t), backlog(), hclog.NewNullLogger())
	if left, err := os.ReadDir(dir); len(left) > 0 || err != nil {
		t.Errorf("the disk has %v, %v", left, err)
	}
}
