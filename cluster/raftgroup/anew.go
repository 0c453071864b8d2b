package raftgroup

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"

	"github.com/hashicorp/raft"

	"github.com/conclave-voice/conclave/cluster/registry"
)

// When the quorum is lost for good, the site's last node can re-bootstrap the group from its registry. It does so at startup, because Raft
// cannot change a configuration without a quorum. The group and the disk get a new id, so a lost node that returns neither finds its
// former peer here nor is a member.

// keyAnew stores the new id of the group and the disk while a re-bootstrap is pending.
var keyAnew = []byte("conclave.anew")

// BeginAnew re-bootstraps the site's group with this node alone at its next start, unless the group has a leader before then. It is
// an operator's decision that all other voters are gone for good.
func (g *Group) BeginAnew() error {
	if err := g.disk.store.Set(keyAnew, []byte(randomID())); err != nil {
		return fmt.Errorf("marking the Raft group for re-bootstrap: %w", err)
	}
	g.anew.Store(true)
	return nil
}

// cancelAnew cancels a pending re-bootstrap once the group has a leader after all.
func (g *Group) cancelAnew() {
	if leader, _, _ := g.leadership.now(); leader == "" || !g.anew.Load() {
		return
	}
	if err := g.disk.store.Set(keyAnew, nil); err != nil {
		g.logger.Error("the site has a leader again, but cancelling the re-bootstrap failed; this node would re-bootstrap the site "+
			"at its next start", "error", err)
		return
	}
	g.anew.Store(false)
	g.logger.Info("the site has a leader again: re-bootstrap cancelled")
}

// renew writes the new id to the disk and its snapshots, if BeginAnew has requested that.
func (d *disk) renew(dir string) (err error) {
	if d.anew, err = d.get(keyAnew); err != nil || d.anew == "" {
		return err
	}
	if err := os.Rename(filepath.Join(dir, d.id), filepath.Join(dir, d.anew)); err != nil && !errors.Is(err, fs.ErrNotExist) {
		return fmt.Errorf("moving the snapshots to the disk's new id: %w", err)
	}
	if err := d.store.Set(keyDisk, []byte(d.anew)); err != nil {
		return fmt.Errorf("writing the disk's new id: %w", err)
	}
	d.id = d.anew
	return nil
}

// beginAnew performs a pending re-bootstrap. It may be interrupted at any point, and is then repeated.
func (g *Group) beginAnew(store *terms, transport raft.Transport) error {
	group := g.disk.anew
	if group == "" {
		return nil
	}
	g.logger.Warn("re-bootstrapping the site's Raft group with this node alone", "group", group)
	self := raft.Configuration{Servers: []raft.Server{{Suffrage: raft.Voter, ID: g.self, Address: serverAddress(g.self, g.cfg.Advertise)}}}
	from := anew{machine: newMachine(g.logger), group: group}
	if err := raft.RecoverCluster(g.raftConfig(), from, store, store, g.disk.snapshots, transport, self); err != nil {
		return fmt.Errorf("re-bootstrapping the Raft group: %w", err)
	}
	return errors.Join(g.disk.join(group), g.disk.store.Set(keyAnew, nil))
}

// anew is a state machine whose registry continues in a new group.
type anew struct {
	*machine
	group string
}

// Snapshot captures the new group's initial registry.
func (a anew) Snapshot() (raft.FSMSnapshot, error) {
	var next *registry.State
	err := a.view(func(s *registry.State) { next = s.Anew(a.group) })
	return snapshot{next}, err
}
