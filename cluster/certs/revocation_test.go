package certs

import (
	"errors"
	"os"
	"path/filepath"
	"testing"
	"time"
)

// revoke has the authority revoke all certificates of a node.
func (c *cluster) revoke(site, node string) Lists {
	c.Helper()
	lists, err := Revoke(c.authority(), nil, Revocation{Node: Identity{Site: site, Node: node}, At: c.now})
	if err != nil {
		c.Fatal(err)
	}
	return lists
}

func (c *cluster) learn(b *Bundle, lists Lists) (changed bool) {
	c.Helper()
	changed, err := b.Learn(lists)
	if err != nil {
		c.Fatal(err)
	}
	return changed
}

// letsIn reports whether a server accepts a client.
func letsIn(t *testing.T, server, client *Bundle) bool {
	t.Helper()
	_, err := connect(t, client.ClientTLS(client.AnyNode()), server.ServerTLS(server.AnyNode()))
	return err == nil
}

// Nodes that know of a revocation refuse the revoked node, as client and as server. Other nodes are accepted, and so is the machine once
// it is set up again. A restart changes nothing.
func TestARevokedNodeIsRefused(t *testing.T) {
	c := newCluster(t, "one")
	a, b, stolen := c.node("west", "a"), c.node("west", "b"), c.node("west", "stolen")
	if !letsIn(t, a, stolen) || !letsIn(t, stolen, a) {
		t.Fatal("before, it is refused")
	}
	c.now = c.now.Add(-time.Minute) // a new certificate is valid from the next second
	lists := c.revoke("west", "stolen")
	if !c.learn(a, lists) || c.learn(a, lists) {
		t.Error("news are told once")
	}
	again, err := Open(a.dir)
	if err != nil {
		t.Fatal(err)
	}
	for _, a := range []*Bundle{a, again} {
		if letsIn(t, a, stolen) || letsIn(t, stolen, a) {
			t.Error("it is let in")
		}
		if !letsIn(t, a, b) || !letsIn(t, b, a) {
			t.Error("another node is refused")
		}
	}
	if err := stolen.SelfRevoked(lists); !errors.Is(err, ErrRevoked) {
		t.Errorf("it is not told: %v", err)
	}
	out := filepath.Join(c.dir, "anew")
	if err := Add(c.authority(), out, stolen.Identity(), c.now); err != nil {
		t.Fatal(err)
	}
	anew, err := Open(out)
	if err != nil {
		t.Fatal(err)
	}
	if len(anew.Lists()) != 1 {
		t.Error("a new node does not know who is revoked")
	}
	if !letsIn(t, a, anew) || !letsIn(t, anew, a) {
		t.Error("the machine set up anew is refused")
	}
}

// A single certificate is revoked, and the node has another one.
func TestOneCertificateIsRevoked(t *testing.T) {
	c := newCluster(t, "one")
	a, before := c.node("west", "a"), c.node("west", "b")
	out := filepath.Join(c.dir, "renewed")
	if err := Add(c.authority(), out, before.Identity(), c.now); err != nil {
		t.Fatal(err)
	}
	renewed, err := Open(out)
	if err != nil {
		t.Fatal(err)
	}
	serial, of, err := SerialOf(filepath.Join(before.dir, certFile))
	if err != nil || of != before.Identity() {
		t.Fatal(of, err)
	}
	lists, err := Revoke(c.authority(), nil, Revocation{Serial: serial, At: c.now})
	if err != nil {
		t.Fatal(err)
	}
	c.learn(a, lists)
	if letsIn(t, a, before) || !letsIn(t, a, renewed) {
		t.Error("another certificate is refused than the one that is revoked")
	}
	if got := a.Lists().Revocations(); len(got) != 1 || got[0].Serial != serial {
		t.Errorf("%+v", got)
	}
}

// The newest list wins, regardless of clocks and of how an older one arrives.
func TestAnOlderListReplacesNoNewerOne(t *testing.T) {
	c := newCluster(t, "one")
	a, b, d := c.node("west", "a"), c.node("west", "b"), c.node("west", "d")
	first := c.revoke("west", "b")
	c.now = c.now.Add(-time.Minute) // the authority's clock was set
	second := c.revoke("west", "d")
	c.learn(a, second)
	if c.learn(a, first) {
		t.Error("an older list is news")
	}
	if err := os.WriteFile(filepath.Join(a.dir, revokedFile), first.PEM(), 0o600); err != nil {
		t.Fatal(err)
	}
	if err := a.Reload(); err != nil {
		t.Fatal(err)
	}
	again, err := Open(a.dir)
	if err != nil {
		t.Fatal(err)
	}
	for _, a := range []*Bundle{a, again} {
		if letsIn(t, a, b) || letsIn(t, a, d) {
			t.Error("an older list is in force")
		}
	}
	// A copy of the CA without a revocation list continues from the nodes' list.
	if err := os.Remove(filepath.Join(c.authority(), revokedFile)); err != nil {
		t.Fatal(err)
	}
	third, err := Revoke(c.authority(), a.Lists().PEM(), Revocation{Node: Identity{Site: "west", Node: "e"}, At: c.now})
	if err != nil || len(third.Revocations()) != 3 {
		t.Errorf("%+v, %v", third.Revocations(), err)
	}
}

// Only trusted CAs can revoke, each its own certificates. While one replaces another, both can.
func TestWhoCanRevoke(t *testing.T) {
	old, next := newCluster(t, "one"), newCluster(t, "one")
	a, b := old.node("west", "a"), old.node("west", "b")
	forged := next.revoke("west", "b")
	if _, err := a.ReadLists(forged.PEM()); err == nil {
		t.Error("a list of another authority is believed")
	}
	if _, err := a.ReadLists([]byte("nonsense")); err == nil {
		t.Error("nonsense is a list")
	}
	both := filepath.Join(a.dir, caCertFile)
	text, err := os.ReadFile(both)
	if err != nil {
		t.Fatal(err)
	}
	more, err := os.ReadFile(filepath.Join(next.authority(), caCertFile))
	if err != nil {
		t.Fatal(err)
	}
	if err := os.WriteFile(both, append(text, more...), 0o600); err != nil {
		t.Fatal(err)
	}
	if err := a.Reload(); err != nil {
		t.Fatal(err)
	}
	lists, err := a.ReadLists(forged.PEM())
	if err != nil {
		t.Fatal(err)
	}
	c := old
	c.learn(a, lists)
	if !letsIn(t, a, b) {
		t.Error("an authority has revoked what another has made")
	}
	c.learn(a, old.revoke("west", "b"))
	if letsIn(t, a, b) || len(a.Lists()) != 2 {
		t.Error("the old authority cannot revoke")
	}
}
