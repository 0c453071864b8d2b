package sites

import (
	"testing"
	"time"

	"github.com/conclave-voice/conclave/testenv"
)

// The database is cut off from both sites. Throughout, calls continue and new callers join at either site, even at a node that starts
// then. Afterwards each stay has one record. CONCLAVE_LONG_TESTS=1 cuts it for half an hour.
func TestDatabaseIsCutOff(t *testing.T) {
	testenv.Long(t)
	t.Parallel()
	w := newWorld(t, 3, 2)
	w.do("alpha-1", "accounts", "edit", "lab", "--offline-credit", "1000.00") // many come and go
	home, remote := w.call("alpha-1"), w.call("beta-1")
	w.hear(home, remote)
	w.cut("alpha", "db")
	w.cut("beta", "db")
	cut := time.Now()
	second, third := w.call("alpha-2"), w.call("beta-1")
	w.hear(home, remote, second, third)
	w.took("database cut: callers of both sites come in and hear the others", time.Since(cut))
	w.hangUp(remote, second)

	lost := w.call("beta-2") // its record comes from the node's last known state
	w.hear(home, lost)
	p := w.process("beta-2")
	p.Kill()
	w.must(p.Restart(w.ctx))
	w.abandon(lost)
	for again := true; again; again = time.Since(cut) < long(0, 30*time.Minute) {
		w.comeAndGo(home, third)
	}
	w.always()
	w.heal("alpha", "db")
	w.heal("beta", "db")
	healed := time.Now()
	w.records(w.stays - 2) // of home and third, who talk
	w.took("database back: all records are there", time.Since(healed))
	w.hear(home, third)
	w.hangUp(home, third)
	w.over()
}

// comeAndGo has a caller at each node join, hear the others, and leave.
func (w *world) comeAndGo(there ...participant) {
	w.Helper()
	for _, n := range w.Nodes() {
		fresh := w.call(n.Name)
		w.hear(append([]participant{fresh}, there...)...)
		w.hangUp(fresh)
		w.callers-- // its tone is free
	}
}
