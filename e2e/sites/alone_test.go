package sites

import (
	"testing"
	"time"

	"github.com/conclave-voice/conclave/testenv"
)

// A partition leaves one caller on each side, and neither is asked. Later the last one is, at another site than the focus's.
func TestAloneThroughACut(t *testing.T) {
	testenv.Long(t)
	t.Parallel()
	for name, cut := range map[string]func(*world){
		"all":   func(w *world) { w.cut("alpha", "beta") },
		"media": func(w *world) { w.cutOneWay("alpha", "beta", "rtp") },
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			w := moderated(t)
			w.do("alpha-1", "rooms", "edit", "Room "+code, "--alone", "8s")
			events := func(kind string) int { return w.count("SELECT COUNT(*) FROM conference_event WHERE kind = $1", kind) }
			home, remote := w.call("alpha-1"), w.call("beta-1")
			w.hear(home, remote)
			before := events("stay-asked")
			cut(w)
			w.wantKinds("main at alpha", "local at beta")
			w.pass(35 * time.Second)
			w.stillConnected(home, remote)
			w.heal("alpha", "beta")
			w.wantKinds("main at alpha")
			w.hear(home, remote)
			if n := events("stay-asked") - before; n > 0 {
				t.Fatalf("%d questions during the partition", n)
			}

			w.hangUp(home)
			w.until("the last caller is asked", func() bool { return events("stay-asked") > before })
			w.must(remote.Press("1"))
			w.until("it has answered", func() bool { return events("stay-confirmed") == 1 })
			w.untilAtMost(time.Minute, "it is released", func() bool { return w.count("SELECT COUNT(*) FROM call WHERE cause = 'alone'") == 1 })
			w.over()
		})
	}
}

// The focus dies while its last participant, at another site, is being asked. The new focus asks again, and releases it.
func TestAloneThroughAFailover(t *testing.T) {
	testenv.Long(t)
	w := newMeetingWorld(t, 3, 1)
	w.do("alpha-1", "rooms", "edit", "Room "+code, "--alone", "8s")
	w.awaitReplica("beta-1")
	questions := func() int { return w.count("SELECT COUNT(*) FROM conference_event WHERE kind = 'stay-asked'") }
	last := w.call("beta-1")
	focus := w.theOne("beta-1").Focus.Node
	w.until("the last caller is asked", func() bool { return questions() > 0 })
	w.process(focus).Kill()
	w.until("another node is the focus", func() bool { return w.theOne("beta-1").Focus.Node != focus })
	w.stillConnected(last)
	before := questions()
	w.until("the new focus asks", func() bool { return questions() > before })
	w.must(last.Press("1"))
	w.until("it has answered", func() bool {
		return w.count("SELECT COUNT(*) FROM conference_event WHERE kind = 'stay-confirmed'") == 1
	})
	answered := time.Now()
	w.untilAtMost(time.Minute, "it is released", func() bool { return w.count("SELECT COUNT(*) FROM call WHERE cause = 'alone'") == 1 })
	released := time.Now()
	w.must(w.process(focus).Restart(w.ctx))
	w.over()
	w.billed("beta-1", answered.Sub(last.Answered()), released.Sub(last.Answered()))
}
