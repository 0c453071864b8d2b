package sites

import (
	"testing"
	"time"

	"github.com/conclave-voice/conclave/testenv"
)

// The room's home site is cut off. Callers of the other site are moved into a local conference without dialling again, and new
// callers join them. After the cut all are together again. Each stay has one record.
func TestHomeSiteIsCutOff(t *testing.T) {
	t.Parallel()
	w := newWorld(t, 3, 2)
	// On a busy machine this cut lasts over 30 s. The long tests have the default policy.
	w.do("alpha-1", "rooms", "edit", "Room "+code, "--after-cut", "bridge")
	home, remote := w.call("alpha-1"), w.call("beta-1")
	w.hear(home, remote)
	called := time.Now()
	near := w.call("beta-2")
	w.must(near.AwaitTone(w.ctx, home.tone, steady))
	w.took("the home site is there: a new caller of another hears the room", time.Since(called)-steady)
	w.hear(home, remote, near)

	cut := time.Now()
	w.cut("alpha", "beta")
	w.deaf([]participant{home}, []participant{remote, near})
	w.hear(remote, near)
	w.took("home site cut: its callers elsewhere do not hear each other for", w.pause(cut, remote, near))
	called = time.Now()
	other := w.call("beta-1")
	w.must(other.AwaitTone(w.ctx, near.tone, steady))
	w.took("home site cut: a new caller hears the local conference", time.Since(called)-steady)
	w.hear(remote, near, other)
	w.wantKinds("main at alpha", "local at beta")
	w.always()

	w.heal("alpha", "beta")
	healed := time.Now()
	w.heard([]participant{home}, remote, near, other)
	w.took("healed: the home site hears the other", time.Since(healed)-steady)
	w.hangUp(home, remote, near, other)
	w.over()
}

// By default a local conference stays apart if only new callers have opened it, or after a long cut.
func TestOtherCutsFollowThePolicy(t *testing.T) {
	testenv.Long(t)
	t.Parallel()
	w := newWorld(t, 1, 1)
	home := w.call("alpha-1")
	w.wantKinds("main at alpha")
	w.cut("alpha", "beta")
	remote, near := w.call("beta-1"), w.call("beta-1")
	w.hear(remote, near)
	w.heal("alpha", "beta")
	fresh := w.homeAgain("beta-1", home, remote)
	w.deaf([]participant{home, fresh}, []participant{remote, near})
	w.wantKinds("main at alpha", "local at beta")
	w.hangUp(remote, near)
	w.wantKinds("main at alpha")

	w.cut("alpha", "beta")
	w.pass(45 * time.Second)
	w.heal("alpha", "beta")
	last := w.homeAgain("beta-1", home, fresh)
	w.deaf([]participant{home, last}, []participant{fresh})
	w.hangUp(home, fresh, last)
	w.over()
}

// Three sites are partitioned, and each one's callers keep talking. Afterwards they merge by the room's policy, and a caller who muted
// itself meanwhile stays muted.
func TestPartsAreBridged(t *testing.T) {
	t.Parallel()
	w := newWorld(t, 1, 1, 1)
	w.do("alpha-1", "rooms", "edit", "Room "+code, "--after-cut", "bridge")
	home, remote, near, third := w.call("alpha-1"), w.call("beta-1"), w.call("beta-1"), w.call("gamma-1")
	w.hear(home, remote, near, third)
	w.cut("alpha", "beta")
	w.cut("alpha", "gamma")
	w.cut("beta", "gamma")
	w.deaf([]participant{home}, []participant{remote, near, third})
	w.deaf([]participant{remote, near}, []participant{home, third})
	w.hear(remote, near)
	other := w.call("gamma-1")
	w.hear(third, other)
	w.wantKinds("main at alpha", "local at beta", "local at gamma")
	w.must(near.Press("*6"))
	w.deaf([]participant{remote}, []participant{near})
	w.pass(long(0, 40*time.Second)) // a short cut is merged with any policy
	healed := time.Now()
	w.heal("alpha", "beta")
	w.heal("alpha", "gamma")
	w.heal("beta", "gamma")
	w.hear(home, remote, third, other)
	w.took("healed: all are together again", time.Since(healed)-steady)
	w.took("healed: callers of one site do not hear each other for", w.pause(healed, third, other))
	w.deaf([]participant{home, remote, third, other}, []participant{near})
	w.wantKinds("main at alpha")
	w.hangUp(home, remote, near, third, other)
	w.over()
}

// One direction between two sites is cut. Whether the callers at the other
// site no longer hear the home, or are no longer heard there, they are in a local
// conference of their own; a third site stays with the home. No epoch has two foci.
func TestOneDirectionIsCut(t *testing.T) {
	testenv.Long(t)
	t.Parallel()
	for name, cut := range map[string][2]string{"from home": {"alpha", "beta"}, "to home": {"beta", "alpha"}} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			testCut(t, func(w *world) { w.cutOneWay(cut[0], cut[1], "") })
		})
	}
}

// Two sites are cut from each other, and both reach a third. The one that
// is not the home has a local conference; the third stays with the home.
func TestTwoOfThreeSitesAreCut(t *testing.T) {
	testenv.Long(t)
	t.Parallel()
	testCut(t, func(w *world) { w.cut("alpha", "beta") })
}

// testCut has three sites, and partitions alpha, the home, from beta.
func testCut(t *testing.T, cut func(*world)) {
	w := newWorld(t, 1, 1, 1)
	home, remote, near, third := w.call("alpha-1"), w.call("beta-1"), w.call("beta-1"), w.call("gamma-1")
	w.hear(home, remote, near, third)
	began := time.Now()
	cut(w)
	w.deaf([]participant{home, third}, []participant{remote, near})
	w.deaf([]participant{remote, near}, []participant{home, third})
	w.hear(remote, near)
	w.hear(home, third)
	other, another := w.call("beta-1"), w.call("gamma-1")
	w.hear(remote, near, other)
	w.hear(home, third, another)
	w.wantKinds("main at alpha", "local at beta")
	w.always()
	w.heal("alpha", "beta")
	w.reunited(began, home, remote, near, other)
	w.stillConnected(home, remote, near, third, other, another)
	w.hangUp(home, remote, near, third, other, another)
	w.over()
}

// Only audio from the home site is lost, while RPC works. Callers are not sent back to it endlessly: they talk in a local conference.
func TestAudioOfHomeIsCut(t *testing.T) {
	testenv.Long(t)
	t.Parallel()
	w := newWorld(t, 1, 1)
	home, remote, near := w.call("alpha-1"), w.call("beta-1"), w.call("beta-1")
	w.hear(home, remote, near)
	cut := time.Now()
	w.cutOneWay("alpha", "beta", "rtp")
	w.wantKinds("main at alpha", "local at beta")
	w.hear(remote, near)
	w.took("only the audio of the home site cut: its callers elsewhere do not hear each other for", w.pause(cut, remote, near))
	w.deaf([]participant{home}, []participant{remote, near})
	w.always()
	w.heal("alpha", "beta")
	w.reunited(cut, home, remote, near)
	fresh := w.call("beta-1") // the site was there all the time
	w.hear(home, fresh)
	w.hangUp(home, remote, near, fresh)
	w.over()
}
