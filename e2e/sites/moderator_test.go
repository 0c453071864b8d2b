package sites

import (
	"encoding/json"
	"testing"

	"github.com/conclave-voice/conclave/api/v1"
	"github.com/conclave-voice/conclave/testenv"
)

const hostCode = "7654321"

// moderated is a world of two sites whose room has a host code, and is bridged after a cut.
func moderated(t *testing.T) *world {
	w := newWorld(t, 1, 1)
	w.do("alpha-1", "rooms", "edit", "Room "+code, "--after-cut", "bridge", "--host-code", hostCode)
	return w
}

// A moderator mutes all and locks the room just as it is cut off from the room's home. That holds at its side. After the
// heal it holds for all, until the moderator takes it back.
func TestModeratorBeyondACut(t *testing.T) {
	testenv.Long(t)
	t.Parallel()
	w := moderated(t)
	home, other, host, guest := w.call("alpha-1"), w.call("alpha-1"), w.callRoom("beta-1", hostCode), w.call("beta-1")
	w.hear(home, other, host, guest)
	w.cut("alpha", "beta")
	w.must(host.Press("*5*7"))
	w.wantKinds("main at alpha", "local at beta")
	w.deaf([]participant{host}, []participant{guest})
	w.hear(home, other)

	w.heal("alpha", "beta")
	w.wantKinds("main at alpha")
	w.heard([]participant{home, other, guest}, host)
	w.deaf([]participant{home, other, host, guest}, []participant{home, other, guest})
	var state v1.ConferenceState
	w.must(json.Unmarshal([]byte(w.do("alpha-1", "conferences", "show", "Room "+code, "-o", "json")), &state))
	if !state.Locked {
		t.Errorf("the room is not locked: %+v", state)
	}
	w.must(host.Press("*5"))
	w.hear(home, other, host, guest)
	w.hangUp(home, other, host, guest)
	w.over()
}

// A moderator coaches a caller of another site, and then talks to it in private, by keys.
func TestTalkAsideByKeys(t *testing.T) {
	testenv.Long(t)
	t.Parallel()
	w := moderated(t)
	host, other := w.callRoom("beta-1", hostCode), w.call("alpha-1")
	w.hear(host, other)
	last := w.call("alpha-1")
	w.hear(host, other, last)

	w.must(host.Press("#3"))
	w.deaf([]participant{other}, []participant{host})
	w.hear(host, last)
	w.hear(other, last)
	w.must(host.Press("#3"))
	w.hear(host, other, last)

	w.must(host.Press("#2"))
	w.deaf([]participant{other}, []participant{host, last})
	w.deaf([]participant{host, last}, []participant{other})
	w.hear(host, last)
	w.must(host.Press("#2"))
	w.hear(host, other, last)
	w.hangUp(host, other, last)
	w.over()
}
