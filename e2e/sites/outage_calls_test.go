package sites

import (
	"strings"
	"testing"
	"time"

	"github.com/conclave-voice/conclave/testenv"
	"github.com/conclave-voice/conclave/testenv/baresip"
	"github.com/conclave-voice/conclave/testenv/tone"
)

// A site that is cut off from the database connects two numbers. Its other nodes count these calls toward the account's limit, and
// continue them when their node is killed. When the database is back, each call is charged once.
func TestCallsOutAtASiteWithoutTheDatabase(t *testing.T) {
	testenv.Long(t)
	t.Parallel()
	w := newWorld(t, 3)
	site, err := w.Site("alpha")
	w.must(err)
	there, err := w.Callers("alpha")
	w.must(err)
	var phones []*baresip.Phone
	for i, prefix := range []string{"4989", "4940"} {
		p := baresip.Start(t, baresip.Options{Name: "+" + prefix + "1234567", Local: site.Callers.String(), In: there,
			Tone: tone.Caller(i), Answers: true})
		phones = append(phones, p)
		w.do("alpha-1", "carriers", "set", prefix, p.Address())
		w.do("alpha-1", "routes", "add", prefix, "--number", prefix)
	}
	w.do("alpha-1", "tariffs", "set-rate", "Lab", "0.01", "--service", "outgoing", "--first", "600", "--next", "600")
	w.do("alpha-1", "accounts", "edit", "lab", "--calls-to", "49", "--calls-at-once", "2")
	changed := time.Now()
	for _, n := range w.nodesOf("alpha") {
		w.until(n+" has the routes and its offline credit", func() bool {
			since, m := time.Since(changed), w.metrics(n)
			return m["conclave_copy_age_seconds"] < since.Seconds() && m["conclave_offline_credit_parts"] == 3
		})
	}
	w.cut("alpha", "db")
	for _, n := range w.nodesOf("alpha") {
		w.until(n+" has lost the database", func() bool { return w.metrics(n)["conclave_store_away"] == 1 })
	}

	connect := []string{"calls", "connect", "+49 89 1234567", "+49 40 1234567", "--account", "lab"}
	talkAtTheLimit := func() {
		t.Helper()
		w.must(phones[0].Hears(w.ctx, tone.Caller(1), time.Second), phones[1].Hears(w.ctx, tone.Caller(0), time.Second))
		_, err := w.operator.Do(w.ctx, w.Lab, "alpha-2", connect...)
		if err == nil || !strings.Contains(err.Error(), "concurrent outbound calls") {
			t.Fatalf("a third call: %v", err)
		}
	}
	w.do("alpha-1", connect...)
	w.stays += 2
	w.must(phones[0].Answered(w.ctx), phones[1].Answered(w.ctx))
	talkAtTheLimit()
	w.process("alpha-1").Kill()
	w.until("both calls have failed over", func() bool {
		return w.metrics("alpha-2")["conclave_calls"]+w.metrics("alpha-3")["conclave_calls"] >= 2
	})
	talkAtTheLimit()
	w.must(phones[1].Hangup(w.ctx))
	_, err = phones[0].Closed(w.ctx)
	w.must(err, w.process("alpha-1").Restart(w.ctx))

	w.heal("alpha", "db")
	w.over()
	if charged := w.count("SELECT -sum(amount) FROM ledger_entry WHERE amount < 0"); charged != 200_000 {
		t.Errorf("charged %d millionths, want two calls of 0.10:\n%s", charged, w.do("alpha-2", "xdrs", "list", "--output", "json"))
	}
	w.do("alpha-2", "billing", "verify")
}
