package raftlink

import (
	"testing"

	"github.com/conclave-voice/conclave/cluster/gossip"
	"github.com/conclave-voice/conclave/cluster/raftgroup"
	"github.com/conclave-voice/conclave/testenv/wiretest"
)

func TestAnnouncementFormat(t *testing.T) {
	m := raftgroup.Member{Disk: "disk", Addr: "192.0.2.1:7941", Fresh: true, Group: "group"}
	got, err := decodeMember(gossip.Member{Raft: wiretest.FrozenBytes(t, "announcement", encodeMember(m))})
	if err != nil || got.Disk != m.Disk || got.Addr != m.Addr || got.Fresh != m.Fresh || got.Group != m.Group {
		t.Errorf("got %+v, %v", got, err)
	}
}
