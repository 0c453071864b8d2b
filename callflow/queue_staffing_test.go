package callflow

import (
	"testing"

	"github.com/conclave-voice/conclave/replication/activity"
	"github.com/conclave-voice/conclave/store"
)

func TestQueueWithoutAgentsFallsBack(t *testing.T) {
	t.Parallel()
	f := newFirm(t)
	support := f.putQueue("support", "200", store.GroupSettings{Members: []string{"bob"}, Fallback: "cat", FallbackWithoutAgents: true})
	f.logIn(support, "bob")
	caller, cat := f.waitsIn(support), f.line("cat")
	_, unregister := cat.expect()
	f.onBoard("a", activity.Queue(support.ID), 1)
	cat.hasNotRung()
	f.must(f.nodes["a"].groups.SetLoggedIn(support, f.user("bob"), false))
	cat.answers(caller)
	cat.hangsUpOn(caller)
	unregister()

	t.Log("a new caller does not enter the queue")
	caller, cat = f.line("ann"), f.registered("cat")
	answered := caller.dial("support")
	cat.answers(caller)
	f.must(<-answered)
	support.Fallback = ""
	f.must(f.store.PutGroup(f.ctx, support))
	f.line("bob").isRefused(486, "support")
}
