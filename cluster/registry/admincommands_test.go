package registry_test

import (
	"bytes"
	"fmt"
	"reflect"
	"testing"

	"github.com/conclave-voice/conclave/cluster/registry"
)

// drainSite returns an admin command issued by the drained site itself.
func drainSite(on bool, standby string) registry.AdminCommand {
	return registry.AdminCommand{Kind: registry.DrainSite, Name: "a", Own: true, On: on, Standby: standby}
}

// A node stays drained across restarts, until it is undrained.
func TestADrainOutlivesTheRun(t *testing.T) {
	s := newSite(t, n2)
	s.accept(registry.AdminCommand{Kind: registry.DrainNode, Name: "n1", On: true}) // the node is down
	s.accept(registry.NodeUp{Instance: n1})
	s.refuse(assign("room", n1), registry.Draining)
	s.accept(registry.NodeUp{Instance: n1b})
	s.refuse(assign("room", n1b), registry.Draining)
	s.accept(assign("room", n2))
	s.accept(registry.AdminCommand{Kind: registry.DrainNode, Name: "n1"})
	s.accept(assign("other", n1b))
	if len(s.AdminCommands()) != 0 {
		t.Errorf("an order that was taken back is kept: %+v", s.AdminCommands())
	}
}

// A removed node that returns gets no rooms until it is put back into service. Earlier versions read the command as a drain, so its
// encoding must not change.
func TestARemovedNode(t *testing.T) {
	s := newSite(t, n2)
	s.accept(registry.RemoveNode("n1"))
	s.accept(registry.NodeUp{Instance: n1})
	s.refuse(assign("room", n1), registry.Draining)
	if !s.Removed("n1") || s.Removed("n2") {
		t.Errorf("%+v", s.AdminCommands())
	}
	if o := s.AdminCommand(registry.DrainNode, "n1"); !o.On {
		t.Errorf("it does not drain: %+v", o)
	}
	s.accept(registry.AdminCommand{Kind: registry.DrainNode, Name: "n1"})
	if s.Removed("n1") {
		t.Error("it was taken into use again")
	}
	s.accept(assign("room", n1))
}

// No node of a draining site gets a room, and the standby's epochs exceed all of the site's. After the drain, the site's are higher again.
func TestEpochsGrowAcrossASiteDrain(t *testing.T) {
	home, standby := newSite(t, n1), newSite(t, n2)
	home.index = 500
	before := home.accept(assign("room", n1)).Assignment
	home.accept(drainSite(true, "b"))
	home.refuse(assign("next", n1), registry.Draining)
	if r := home.accept(assign("room", n1)); r.Assignment != before {
		t.Errorf("what runs is %+v, was %+v", r.Assignment, before)
	}
	told := home.AdminCommand(registry.DrainSite, "a")
	told.Own = false
	standby.accept(told)
	at := standby.accept(assign("room", n2)).Assignment
	if at.Epoch <= before.Epoch {
		t.Errorf("epoch %d at the deputy, and %d at home", at.Epoch, before.Epoch)
	}
	for range 100 {
		standby.accept(registry.Release{Room: "room", Epoch: at.Epoch})
		at = standby.accept(assign("room", n2)).Assignment
	}
	back := drainSite(false, "")
	back.Floor = standby.Epoch()
	home.accept(back)
	home.accept(registry.Release{Room: "room", Epoch: before.Epoch})
	if again := home.accept(assign("room", n1)).Assignment; again.Epoch <= at.Epoch {
		t.Errorf("epoch %d at home again, and %d at the deputy", again.Epoch, at.Epoch)
	}
}

// Commands about a site reach another late, twice and out of order; the latest wins. A site that has lost its disks gets its own command
// back, and continues from it.
func TestLatestSiteCommandWins(t *testing.T) {
	home, other := newSite(t, n1), newSite(t, n2)
	var told []registry.AdminCommand
	for _, o := range []registry.AdminCommand{drainSite(true, "b"), drainSite(true, "b"), drainSite(false, ""), drainSite(true, "c")} {
		home.accept(o)
		next := home.AdminCommand(registry.DrainSite, "a")
		next.Own = false
		told = append(told, next)
	}
	if told[0] != told[1] || told[3].Serial != 3 {
		t.Errorf("%+v", told)
	}
	for _, i := range []int{2, 0, 3, 1, 3} {
		other.accept(told[i])
	}
	if got := other.AdminCommand(registry.DrainSite, "a"); got != told[3] {
		t.Errorf("%+v, want %+v", got, told[3])
	}
	fresh := newSite(t, n1)
	last := told[3]
	last.Own = true
	fresh.accept(last)
	fresh.refuse(assign("room", n1), registry.Draining)
	fresh.accept(drainSite(false, ""))
	if got := fresh.AdminCommand(registry.DrainSite, "a"); got.Serial != 4 || got.On {
		t.Errorf("%+v", got)
	}
}

// Admin commands are bounded, and round-trip through logs and snapshots.
func TestOrdersAreReadBack(t *testing.T) {
	orders := []registry.AdminCommand{{Kind: registry.DrainNode, Name: "n1", On: true},
		{Kind: registry.DrainSite, Name: "a", On: true, Own: true, Standby: "b", Until: 1_800_000_000, Serial: 7, Floor: 99},
		{Kind: registry.Verdict, Name: "c", Mode: registry.ModeDown}}
	s := newSite(t, n1)
	for i, o := range orders {
		c := registry.Command{Request: from(n1, uint64(i+1)), Op: o}
		data := golden(t, fmt.Sprintf("command-v1-order-%d", i), func() []byte { return encode(t, c) })
		decoded, err := registry.DecodeCommand(data)
		if err != nil || !reflect.DeepEqual(decoded, c) {
			t.Errorf("%+v, %v; want %+v", decoded, err, c)
		}
		s.accept(decoded.Op)
	}
	var snapshot bytes.Buffer
	if _, err := s.WriteTo(&snapshot); err != nil {
		t.Fatal(err)
	}
	restored, err := registry.Restore(&snapshot)
	if err != nil || !reflect.DeepEqual(restored.AdminCommands(), orders) {
		t.Errorf("%+v, %v", restored.AdminCommands(), err)
	}
	for i := range registry.MaxAdminCommands - len(orders) {
		s.accept(registry.AdminCommand{Kind: registry.Verdict, Name: fmt.Sprint("s", i), Mode: registry.ModeUp})
	}
	s.refuse(registry.AdminCommand{Kind: registry.Verdict, Name: "one more", Mode: registry.ModeUp}, registry.Full)
	for _, bad := range []registry.AdminCommand{{Kind: 9, Name: "a"}, {Kind: registry.Verdict, Name: "a", Mode: 3}, {Kind: registry.DrainNode},
		{Kind: registry.DrainSite, Name: "a", Standby: "a"}, {Kind: registry.DrainSite, Name: "a", Floor: registry.MaxFloor + 1}} {
		s.refuse(bad, registry.Invalid)
	}
}
