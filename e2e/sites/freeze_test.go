package sites

import (
	"testing"
	"time"

	"github.com/conclave-voice/conclave/testenv"
)

// frozenFor is much longer than it takes to replace a node.
var frozenFor = long(12*time.Second, 30*time.Second)

// The focus is frozen, and resumes after its callers have moved. They stay there and keep hearing one another, and no second conference
// remains.
func TestFocusIsFrozen(t *testing.T) {
	testenv.Long(t)
	t.Parallel()
	w := newWorld(t, 3, 1)
	remote := w.call("beta-1")
	focus := w.theOne("beta-1").Focus.Node
	near := w.call(w.nodesOf("alpha", focus)[0])
	w.hear(remote, near)
	w.must(w.process(focus).Pause())
	frozen := time.Now()
	w.pass(time.Until(frozen.Add(frozenFor)))
	w.notAt(focus)
	w.hear(remote, near)
	w.took("focus frozen: callers of others do not hear each other for", w.pause(frozen, remote, near))
	w.must(w.process(focus).Resume(), w.process(focus).WaitReady(w.ctx))
	w.hear(remote, near)
	late := w.call(focus)
	w.hear(remote, near, late)
	w.notAt(focus)
	w.always()
	w.hangUp(remote, near, late)
	w.over()
}

// notAt checks that there is one conference, whose focus is not node.
func (w *world) notAt(node string) {
	w.Helper()
	if at := w.theOne("beta-1").Focus.Node; at == node {
		w.Errorf("the conference is at %s", at)
	}
}

// An ingress is frozen, and resumes. Meanwhile its call fails over within the site, and the caller rejoins the others.
func TestIngressIsFrozen(t *testing.T) {
	testenv.Long(t)
	t.Parallel()
	w := newWorld(t, 3, 1)
	remote := w.call("beta-1")
	focus := w.theOne("beta-1").Focus.Node
	others := w.nodesOf("alpha", focus)
	near, its := w.call(others[0]), w.call(others[1])
	w.hear(remote, near, its)
	ingress := w.process(others[1])
	w.must(ingress.Pause())
	frozen := time.Now()
	w.deaf([]participant{remote}, []participant{its})
	w.hear(remote, near, its)
	w.took("ingress frozen: its caller and the others hear each other", w.heardAgain(frozen, remote, its))
	late := w.call(others[0])
	w.hear(remote, near, late, its)
	w.pass(time.Until(frozen.Add(frozenFor)))
	w.must(ingress.Resume(), ingress.WaitReady(w.ctx))
	w.stillConnected(remote, near, late, its)
	w.hear(remote, near, late, its)
	w.always()
	w.hangUp(remote, near, late, its)
	w.over()
}
