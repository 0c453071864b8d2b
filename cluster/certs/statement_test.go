package certs

import (
	"errors"
	"testing"
	"time"
)

// Any node can verify a statement's author, and none can alter or forge one. A revoked node's statement is rejected.
func TestStatement(t *testing.T) {
	c := newCluster(t, "one")
	a, b := c.node("west", "a"), c.node("east", "b")
	said, err := a.State([]byte("west drains"))
	if err != nil {
		t.Fatal(err)
	}
	if by, err := b.StatedBy(said); err != nil || by != a.Identity() {
		t.Errorf("%v, %v", by, err)
	}
	own, err := b.State([]byte("west drains"))
	if err != nil {
		t.Fatal(err)
	}
	changed, forged := said, own
	changed.Text = []byte("east drains")
	forged.Chain = said.Chain
	stranger, err := newCluster(t, "two").node("west", "a").State(said.Text)
	if err != nil {
		t.Fatal(err)
	}
	for what, s := range map[string]Statement{"changed": changed, "in the name of another": forged, "of another cluster": stranger, "unsigned": {Text: said.Text}} {
		if by, err := b.StatedBy(s); err == nil {
			t.Errorf("a statement %s is taken for that of %s", what, by)
		}
	}
	c.now = c.now.Add(-time.Minute)
	c.learn(b, c.revoke("west", "a"))
	if _, err := b.StatedBy(said); !errors.Is(err, ErrRevoked) {
		t.Errorf("of a revoked node: %v", err)
	}
}
