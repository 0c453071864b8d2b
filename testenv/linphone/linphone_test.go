package linphone

import (
	"context"
	"os"
	"strings"
	"testing"
	"time"

	"go.uber.org/goleak"

	"github.com/conclave-voice/conclave/testenv/sipp"
)

func TestMain(m *testing.M) { goleak.VerifyTestMain(m) }

func must(t *testing.T, errs ...error) {
	t.Helper()
	for _, err := range errs {
		if err != nil {
			t.Fatal(err)
		}
	}
}

// A phone hears its echo, before it holds the call and after.
func TestACall(t *testing.T) {
	for name, ice := range map[string]bool{"as it comes": false, "with ICE": true} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			ctx, cancel := context.WithTimeout(t.Context(), 2*time.Minute)
			defer cancel()
			echo := sipp.Answer(t, sipp.Answerer{Echo: true, End: sipp.AwaitBye})
			alice := Start(t, Options{Name: "alice", Tone: 620, ICE: ice})
			must(t, alice.Call(ctx, "echo", echo.Address()), alice.Hears(ctx, 620, time.Second), alice.HearsNone(ctx, 1010, time.Second))
			must(t, alice.Hold(ctx), alice.Resume(ctx), alice.Hears(ctx, 620, time.Second), alice.Hangup(ctx))
			if result := echo.Stop(); result.Only().Reinvites != 2 || result.Only().EndedBy != sipp.There {
				t.Errorf("%v", result)
			}
			trace, err := os.ReadFile(alice.Trace())
			must(t, err)
			if offered := strings.Contains(string(trace), "a=candidate:"); offered != ice {
				t.Errorf("candidates offered: %v", offered)
			}
		})
	}
}

func TestARefusedCall(t *testing.T) {
	ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
	defer cancel()
	answerer := sipp.Answer(t, sipp.Answerer{Status: 404})
	if err := Start(t, Options{}).Call(ctx, "1", answerer.Address()); err == nil || ctx.Err() != nil {
		t.Errorf("a refused call: %v", err)
	}
}
