package raftgroup

import (
	"strings"
	"testing"

	"github.com/hashicorp/go-hclog"
	"github.com/hashicorp/raft"
)

// Each excluded node is logged once, including one that crashed before it persisted its group.
func TestOutsidersAreNamed(t *testing.T) {
	for _, group := range []string{"theirs", ""} {
		var log strings.Builder
		s := supervisor{g: &Group{disk: &disk{group: "ours"}, logger: hclog.New(&hclog.LoggerOptions{Output: &log})}, warned: map[raft.ServerID]string{}}
		outsider := Member{Node: "n2", Disk: "d", Group: group}
		for range 2 {
			if ours := s.withoutOutsiders(map[raft.ServerID]Member{outsider.server(): outsider}, nil); len(ours) > 0 {
				t.Errorf("of group %q, it is taken for ours", group)
			}
		}
		if n := strings.Count(log.String(), "remove its Raft directory"); n != 1 {
			t.Errorf("of group %q, the fix is told %d times", group, n)
		}
	}
}
