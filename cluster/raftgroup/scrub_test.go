package raftgroup_test

import (
	"bytes"
	"io/fs"
	"os"
	"path/filepath"
	"testing"

	"github.com/conclave-voice/conclave/testenv/faketime"
)

func (n *node) hasOnDisk(data []byte) (found bool) {
	_ = filepath.WalkDir(n.dir, func(path string, _ fs.DirEntry, _ error) error {
		content, _ := os.ReadFile(path) // or a directory
		found = found || bytes.Contains(content, data)
		return nil
	})
	return found
}

// One node restarts after each round, and another misses the first three.
func TestScrubRemovesOldStateFromAnIdleSite(t *testing.T) {
	t.Parallel()
	faketime.Test(t, func(t *testing.T) {
		s, secret := siteOfThree(t), []byte("+491715550123")
		owner := s.leader()
		restarting, absent := s.others(owner)[0], s.others(owner)[1]
		must := func(what string, do func() error) { s.eventually(what, func() bool { return do() == nil }) }
		round := func() {
			for _, n := range s.running() {
				must("scrubbed", func() error { return n.running().Scrub(t.Context()) })
			}
		}
		expect := func(want bool, nodes ...*node) {
			t.Helper()
			for _, n := range nodes {
				if n.hasOnDisk(secret) != want {
					t.Errorf("%s has the state: %v", n.name, !want)
				}
			}
		}
		must("stored", func() error { return owner.running().PutDialog(t.Context(), "call", 1, secret) })
		round()
		s.crash(absent.name)
		must("replaced", func() error { return owner.running().PutDialog(t.Context(), "call", 2, []byte("other")) })
		expect(true, owner, restarting, absent)
		for range 3 {
			round()
			s.crash(restarting.name)
			s.start(restarting.name)
		}
		expect(false, owner, restarting)
		s.start(absent.name)
		for range 3 {
			round()
		}
		expect(false, absent)
		s.same()
	})
}
