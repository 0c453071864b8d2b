package sites

import (
	"strings"
	"testing"
	"time"

	"github.com/conclave-voice/conclave/testenv/baresip"
	"github.com/conclave-voice/conclave/testenv/tone"
	"github.com/conclave-voice/conclave/testenv/wan"
)

// A site does not reach the carrier. Its callers have somebody called all the same: the other site does. When
// that is cut off from the carrier, too, they are told that nobody can be called.
func TestTrunksOfASiteAreCutOff(t *testing.T) {
	t.Parallel()
	w := newWorld(t, 1, 1)
	outside, err := w.Site("db")
	w.must(err)
	there, err := w.Callers("db")
	w.must(err)
	hz := tone.Caller(tones - 1)
	person := baresip.Start(t, baresip.Options{Name: "+49891234567", Local: outside.Callers.String(), In: there, Tone: hz, Answers: true})
	for _, args := range [][]string{
		{"carriers", "set", "Trunk", person.Address()},
		{"routes", "add", "Trunk"},
		{"tariffs", "set-rate", "Lab", "0.05", "--service", "outgoing"},
		{"accounts", "edit", "lab", "--calls-to", "49"},
	} {
		w.do("alpha-1", args...)
	}
	host := w.call("alpha-1")
	w.cutOneWay("alpha", "db", "sip")

	answer := make(chan error, 1)
	go func() {
		_, err := person.Await(w.ctx, baresip.Established)
		if err == nil {
			err = person.SendDigits(w.ctx, "1")
		}
		answer <- err
	}()
	call := []string{"rooms", "call", "Room " + code, "+49 89 1234567"}
	if out := w.do("alpha-1", call...); !strings.Contains(out, "in the conference") {
		t.Error(out)
	}
	w.must(<-answer, host.AwaitTone(w.ctx, int(hz), steady), person.Hears(w.ctx, float64(host.tone), time.Second), person.Hangup(w.ctx))
	w.stays++

	w.must(w.WAN().Cut(wan.Link{From: "beta", To: "db"}, "sip"))
	if out, err := w.operator.Do(w.ctx, w.Lab, "alpha-1", call...); err == nil || !strings.Contains(out, "+49 89 1234567: error") {
		t.Errorf("%v: %s", err, out)
	}
	w.stays++
	w.hangUp(host)
	w.over()
	if n := w.count("SELECT count(*) FROM xdr WHERE service = 'outgoing' AND ingress_site = 'beta'"); n != 2 {
		t.Errorf("%d records of calls that beta has made, want 2", n)
	}
}
