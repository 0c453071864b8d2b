package admin

import (
	"net"
	"strings"
	"testing"

	"github.com/conclave-voice/conclave/testenv/node"
)

func TestRequestsToANode(t *testing.T) {
	ctx, n := t.Context(), node.Start(t, node.Options{Several: true})
	if err := n.WaitReady(ctx); err != nil {
		t.Fatal(err)
	}
	c := New(n.API(), n.Token(), new(net.Dialer).DialContext)
	const name = "a b+c&d"
	for kind, fields := range map[string]Fields{"customers": {"name": name}, "tokens": {"name": "a b", "role": "operator"}} {
		name := fields["name"].(string)
		var added struct{ ID string }
		if err := c.Decode(ctx, Post("/"+kind, fields), &added); err != nil {
			t.Fatal(err)
		}
		if id, err := c.ID(ctx, kind, name); err != nil || id != added.ID {
			t.Errorf("%s: found %q, %v; want %q", kind, id, err, added.ID)
		}
	}
	if err := c.Remove(ctx, "tokens", "a b"); err != nil {
		t.Error(err)
	}
	if id, err := c.ID(ctx, "tokens", "a b"); err == nil {
		t.Errorf("found the token %s after its removal", id)
	}
	for _, refused := range []struct {
		Request
		says        string
		unsupported bool
	}{
		{Get("/holograms"), "GET /holograms: 404", true},
		{Post("/customers", Fields{"name": "x", "colour": "red"}), "body.colour", true},
		{Post("/customers", Fields{"name": 7}), "body.name", false},
		{Get(Path("/accounts/%s", name)), name, false},
	} {
		err := c.Do(ctx, refused.Request)
		if err == nil || !strings.Contains(err.Error(), refused.says) || Unsupported(err) != refused.unsupported {
			t.Errorf("%s: got %v, unsupported: %v", refused.Request, err, Unsupported(err))
		}
	}
}
