package sites

import (
	"strings"
	"testing"

	"github.com/conclave-voice/conclave/testenv"
	"github.com/conclave-voice/conclave/testenv/caller"
	"github.com/conclave-voice/conclave/testenv/lab"
	"github.com/conclave-voice/conclave/testenv/tone"
)

const bannedNumber = "+4969555001"

// dialAsBanned calls the room from bannedNumber. It does not count the stay.
func dialAsBanned(w *world, at, code string) participant {
	w.Helper()
	node, err := w.Node(at)
	w.must(err)
	phone, err := w.Phone(node.Site)
	w.must(err)
	hz := int(tone.Caller(tones - 1))
	c, err := phone.Call(w.ctx, caller.Dial{To: node.At(lab.SIPPort), Number: number, From: bannedNumber, Keys: code + "#", Tone: hz})
	w.must(err)
	return participant{c, hz}
}

func joinAsBanned(w *world, at, code string, with participant) participant {
	w.Helper()
	p := dialAsBanned(w, at, code)
	w.stays++
	w.hear(p, with)
	return p
}

func awaitEjection(w *world, p participant) {
	w.Helper()
	w.until("the node hangs up", func() bool {
		_, ended := p.Ended()
		return ended
	})
}

// world.over checks that the refused calls have no usage record.
func TestBanOutlivesItsFocus(t *testing.T) {
	testenv.Long(t)
	t.Parallel()
	const room = "Room " + code
	w := newWorld(t, 3, 1)
	w.do("alpha-1", "rooms", "edit", room, "--host-code", hostCode)
	stays := w.call("beta-1")
	for _, ban := range []string{"--ban=false", "--ban"} {
		guest := joinAsBanned(w, "beta-1", code, stays)
		w.do("beta-1", "conferences", "kick", room, bannedNumber, ban)
		awaitEjection(w, guest)
	}
	w.do("beta-1", "conferences", "sharing", room, "moderators")
	awaitEjection(w, dialAsBanned(w, "beta-1", code))

	focus := w.theOne("beta-1").Focus.Node
	w.process(focus).Kill()
	survivor := w.nodesOf("alpha", focus)[0]
	w.until("the conference has a new focus", func() bool {
		open := w.open(survivor)
		return len(open) == 1 && open[0].Focus.Node != focus && open[0].Focus.Site == "alpha"
	})
	w.hangUp(joinAsBanned(w, survivor, hostCode, stays))
	awaitEjection(w, dialAsBanned(w, survivor, code))
	history := w.do(survivor, "conferences", "history", room, "-o", "json")
	if !strings.Contains(history, "ban-restored") || !strings.Contains(history, "sharing-restricted") ||
		strings.Contains(history, "callerId") {
		t.Errorf("the history must have the restrictions, but no fingerprint:\n%s", history)
	}
	w.do(survivor, "conferences", "unban", room, bannedNumber)
	w.hangUp(joinAsBanned(w, survivor, code, stays), stays)
	w.must(w.process(focus).Restart(w.ctx))
	w.over()
}

// A guest who is banned on one side of a partition calls the other side.
func TestMergeEnforcesABan(t *testing.T) {
	testenv.Long(t)
	t.Parallel()
	for _, nodes := range [][2]string{{"alpha-1", "beta-1"}, {"beta-1", "alpha-1"}} {
		t.Run("banned at "+nodes[0], func(t *testing.T) {
			w := moderated(t)
			host, other := w.callRoom(nodes[0], hostCode), w.call(nodes[1])
			w.hear(host, other)
			guest := joinAsBanned(w, nodes[0], code, host)
			w.cut("alpha", "beta")
			w.wantKinds("main at alpha", "local at beta")
			w.hear(host, guest)
			w.must(host.Press("*#"))
			awaitEjection(w, guest)
			guest = joinAsBanned(w, nodes[1], code, other)

			w.heal("alpha", "beta")
			awaitEjection(w, guest)
			w.wantKinds("main at alpha")
			w.hear(host, other)
			w.hangUp(host, other)
			w.over()
		})
	}
}
