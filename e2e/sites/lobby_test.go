package sites

import (
	"strings"
	"testing"

	"github.com/conclave-voice/conclave/testenv"
)

// Neither a partition nor the merge after it lets a waiting guest in, or sends an admitted one back.
func TestLobbyThroughACut(t *testing.T) {
	testenv.Long(t)
	t.Parallel()
	w := moderated(t)
	const room = "Room " + code
	home, remote := w.callRoom("alpha-1", hostCode), w.call("beta-1")
	w.hear(home, remote)
	w.do("beta-1", "conferences", "lobby", room, "on")
	waiting := w.call("beta-1")
	inLobby := func(n int) {
		w.until("the guests are in the lobby", func() bool {
			return strings.Count(w.do("alpha-1", "conferences", "show", room, "-o", "json"), `"inLobby": true`) == n
		})
	}
	apart := func(a, b []participant) { w.deaf(a, b); w.deaf(b, a) }
	inLobby(1)
	apart([]participant{waiting}, []participant{home, remote})

	w.cut("alpha", "beta")
	w.wantKinds("main at alpha", "local at beta")
	late, host := w.call("beta-1"), w.callRoom("beta-1", hostCode)
	w.hear(remote, host)
	apart([]participant{waiting, late}, []participant{remote, host})
	w.must(host.Press("#4"))
	w.hear(remote, host, waiting)

	w.heal("alpha", "beta")
	w.wantKinds("main at alpha")
	w.hear(home, remote, host, waiting)
	inLobby(1)
	apart([]participant{late}, []participant{home, remote, host, waiting})
	w.must(home.Press("#4"))
	w.hear(home, late)
	w.hangUp(home, remote, host, waiting, late)
	w.over()
}
