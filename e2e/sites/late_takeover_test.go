package sites

import (
	"net/netip"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"testing"
	"time"

	"github.com/conclave-voice/conclave/testenv"
	"github.com/conclave-voice/conclave/testenv/caller"
	"github.com/conclave-voice/conclave/testenv/freeradius"
	"github.com/conclave-voice/conclave/testenv/lab"
	"github.com/conclave-voice/conclave/testenv/node"
	"github.com/conclave-voice/conclave/testenv/tone"
)

// A caller enters a room at a node that is cut off, while the rest of its site has no quorum. The node that takes the call over later
// does not know that stay.
func TestStayBeforeALateTakeoverIsCharged(t *testing.T) {
	testenv.Long(t)
	const cutOff, talk = "alpha-1", 8 * time.Second
	at, secret := netip.MustParseAddr("10.1.0.201"), filepath.Join(t.TempDir(), "secret") // where the callers of alpha are
	if err := os.WriteFile(secret, []byte("between us"), 0o600); err != nil {
		t.Fatal(err)
	}
	w := newWorldWith(t, node.Several(t), lab.Spec{}, []string{"--radius-accounting", at.String() + ":1813", "--radius-secret-file", secret}, 3)
	namespace, err := w.Callers("alpha")
	w.must(err)
	server := freeradius.Start(t, freeradius.Config{Secret: "between us", In: namespace, At: at})
	phone, err := w.Phone("alpha")
	w.must(err)
	ann := participant{tone: int(tone.Caller(tones - 1))}
	ann.Call, err = phone.Call(w.ctx, caller.Dial{To: w.process(cutOff).At(lab.SIPPort), Number: number, From: "ann", Tone: ann.tone})
	w.must(err)

	w.must(w.process("alpha-3").Pause())
	for _, other := range w.nodesOf("alpha", cutOff) {
		w.must(w.CutNodes(w.ctx, cutOff, other), w.CutNodes(w.ctx, other, cutOff))
	}
	w.must(ann.Press(code + "#"))
	ben := w.call(cutOff)
	w.hear(ann, ben)
	w.pass(talk)
	w.must(w.process("alpha-3").Resume())

	const moved = " FROM xdr WHERE caller = 'ann' AND cause = 'moved'"
	w.until("the old node has charged the stay", func() bool { return w.count("SELECT count(*)"+moved+" AND amount > 0") == 1 })
	charged := w.count("SELECT duration_s" + moved)
	if d := time.Duration(charged) * time.Second; d < talk || d > time.Since(ann.Answered()) {
		t.Errorf("%v are charged; the caller has talked for at least %v, in a call of %v", d, talk, time.Since(ann.Answered()))
	}
	w.until("RADIUS has a Stop with that time", func() bool {
		return slices.ContainsFunc(server.Records(t), func(r freeradius.Record) bool {
			return r.Get("Acct-Status-Type") == "Stop" && r.Get("Calling-Station-Id") == "ann" && r.Get("Acct-Session-Time") == strconv.Itoa(charged)
		})
	})
	t.Logf("%d s are charged", charged)
	w.stillConnected(ann)
	w.always()
	w.abandon(ann, ben)
}
