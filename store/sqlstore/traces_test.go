package sqlstore

import (
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/conclave-voice/conclave/store"
	"github.com/conclave-voice/conclave/store/personal"
)

// traceOf returns a call's steps as text, without its id.
func (f erasing) traceOf(c store.Call) string {
	_, steps, err := f.s.Call(f.Context(), store.Scope{}, c.ID)
	f.must(err)
	return strings.ReplaceAll(fmt.Sprint(steps), string(c.ID), "")
}

// bothWays fails unless packed traces give the same result as rows.
func (f erasing) bothWays(result func() string) string {
	f.Helper()
	f.s.PackTraces(false)
	want := result()
	f.s.PackTraces(true)
	if got := result(); got != want {
		f.Errorf("packed:\n%s\nas rows:\n%s", got, want)
	}
	return want
}

func TestAPackedTraceReadsLikeRows(t *testing.T) {
	onErasing(t, func(f erasing) {
		var ended store.Call
		f.bothWays(func() string {
			ended = f.call(evesNumber, "Eve", t0).Calls[0]
			ringing := ended
			ringing.EndedAt, ringing.Source = time.Time{}, "the node that has failed"
			step := func(seq int64, name, detail string) store.CallStep {
				return store.CallStep{CallID: ended.ID, Seq: seq, At: t0.Add(time.Duration(seq) * time.Microsecond), Step: name, Detail: detail}
			}
			put := func(c store.Call, steps ...store.CallStep) { f.must(f.s.PutTrace(f.Context(), c, steps)) }
			put(ringing, step(1, "invite", ""), step(2, "caller", "a\tb \\n 'ü' \xc3\x28\x00"), step(3, "caller", "x\n9\t0\tforged\tok\t"))
			put(ended, step(6, "a\tb", ""), step(7, "long", strings.Repeat("x", maxPackedDetail+1)), step(maxPackedSteps+1, "end", ""))
			put(ringing, step(1, "repeated", ""), step(4, "late", ""))
			f.must(f.s.AppendCallSteps(f.Context(), []store.CallStep{step(5, "alone", "")}))
			if got, steps, err := f.s.Call(f.Context(), store.Scope{}, ended.ID); got != ended || len(steps) != 8 {
				f.Errorf("%+v with %d steps, %v", got, len(steps), err)
			}
			return f.traceOf(ended)
		})
		rows, err := all(f.Context(), f.s, "rows", scanValue[int], "SELECT seq FROM call_step WHERE call_id = $1 ORDER BY seq", ended.ID)
		if !slices.Equal(rows, []int{3, 5, 6, 7, maxPackedSteps + 1}) {
			f.Errorf("the steps %v have rows, %v", rows, err)
		}
	})
}

func TestAPackedTraceIsErasedLikeRows(t *testing.T) {
	onErasing(t, func(f erasing) {
		user := personal.Salt("salt").User(f.backlog(1).Opened[0].CustomerID, "key", "moderator")
		for name, subject := range map[string]personal.Subject{evesNumber: f.eve(), "moderator": user} {
			result := f.bothWays(func() string {
				f.must(execute(f.Context(), f.s, "forget", "DELETE FROM erasure"))
				f.dir = f.TempDir()
				own, other := f.call(name, "Eve", t0), f.call("+4940555000", "Bob", t0)
				for i, step := range []string{"transfer", "settle"} {
					other.Steps = append(other.Steps, store.CallStep{CallID: other.Calls[0].ID, Seq: int64(3 + i), At: t0, Step: step, Detail: name})
				}
				for _, b := range []store.Batch{own, other, own} {
					f.deliver(b)
				}
				var exported []string
				f.must(f.data().Export(f.Context(), subject, f.clock.Now(), func(kind string, record any) error {
					if s, is := record.(personal.Step); is {
						exported = append(exported, fmt.Sprint(kind, s.Call.From, s.Seq, s.Detail))
					}
					return nil
				}))
				counted, erased := f.erase(subject, true).Counts["trace-steps"], f.erase(subject, false).Counts["trace-steps"]
				if counted < 3 || counted != erased || len(exported) != erased {
					f.Errorf("%s: %d steps counted, %d erased, and exported: %q", name, counted, erased, exported)
				}
				f.lacks("Eve", evesNumber)
				return fmt.Sprint(exported, f.traceOf(own.Calls[0]), f.traceOf(other.Calls[0]))
			})
			if !strings.Contains(result, "Bob") {
				f.Errorf("a bystander was erased with %s: %s", name, result)
			}
		}
	})
}

func TestAnErasureLosesNoStepThatArrivesMeanwhile(t *testing.T) {
	onErasing(t, func(f erasing) {
		f.s.PackTraces(true)
		c := f.deliver(f.call(evesNumber, "Eve", t0)).Calls[0]
		found, _, err := personalScan{f.s, packedSteps, f.eve(), f.clock.Now(), nil, personalPage}.page(f.Context(), nil)
		f.must(err, f.s.PutTrace(f.Context(), c, []store.CallStep{{CallID: c.ID, Seq: 3, At: t0, Step: "late", Detail: "Eve"}}))
		err = f.s.transactAt(f.Context(), readCommitted, "erase", func(q tx) error { return f.data().erasePacked(f.Context(), q, found) })
		if !errors.Is(err, store.ErrNotFound) {
			f.Errorf("erasing an outdated trace: %v", err)
		}
		f.erase(f.eve(), false)
		f.lacks("Eve", evesNumber)
		if trace := f.traceOf(c); !strings.Contains(trace, "late") {
			f.Errorf("the trace is %s", trace)
		}
	})
}

func TestTheErasureOfAnOlderReleaseIsRepeatedOnce(t *testing.T) {
	onErasing(t, func(f erasing) {
		f.s.PackTraces(true)
		f.deliver(f.call(evesNumber, "Eve", t0))
		f.must(execute(f.Context(), f.s, "erase all but the trace", "UPDATE call SET from_user = '', sip_call_id = '', source = ''"))
		bob := f.deliver(f.call("+4940555000", "Bob", t0)).Calls[0]
		e := f.request(f.eve(), false)
		e.State, e.Due, e.Version = personal.Done, time.Time{}, 9
		body, err := json.Marshal(e)
		f.must(err, execute(f.Context(), f.s, "finish as 0.2.0 does", "UPDATE erasure SET due_at = 0, version = 9, body = $1", string(body)))
		f.work()
		repeated := f.reread(e)
		f.work()
		if again := f.reread(e); repeated.State != personal.Done || again.Version != repeated.Version {
			f.Errorf("the erasure is %s at version %d, and then at %d", repeated.State, repeated.Version, again.Version)
		}
		n, err := count(f.Context(), f.s.read, "SELECT COUNT(*) FROM call WHERE trace LIKE '%Eve%'")
		if trace := f.traceOf(bob); n > 0 || err != nil || !strings.Contains(trace, "Bob") {
			f.Errorf("%d traces name Eve, %v; Bob's is %s", n, err, trace)
		}
	})
}
