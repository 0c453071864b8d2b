package e2e

import (
	"testing"
	"time"

	v1 "github.com/conclave-voice/conclave/api/v1"
	"github.com/conclave-voice/conclave/testenv"
	"github.com/conclave-voice/conclave/testenv/browser"
	"github.com/conclave-voice/conclave/testenv/tone"
)

func TestAloneInABrowser(t *testing.T) {
	testenv.Long(t)
	ctx := within(t, 4*time.Minute)
	n := startNode(t, ctx)
	command(t, ctx, n, "rooms", "edit", "Demo room", "--alone", "4s")
	const question = "Are you still there?"
	ann := joinBy(browser.Speaking(t, tone.Caller(0)), linkTo(t, ctx, n, "Demo room", "--role", "host", "--name", "Ann"))
	ann.Shows(question)
	appearanceCheck(t, ann)("alone")
	ann.Click("dialog", "Stay")
	ann.Hides(question)
	ann.Shows(question)
	ann.Reload()
	ann.Shows(question)
	records := await(t, ctx, "the usage record", func() (list []v1.XDR, ok bool) {
		must(t, n.Read(ctx, &list, "xdrs", "list"))
		return list, len(list) > 0
	})
	if len(records) != 1 || records[0].Cause != "alone" || records[0].DurationSeconds < 4+4+20 {
		t.Errorf("%+v", records)
	}
	ann.Shows("because you were alone", "Join again")
	ann.Reload()
	ann.Shows("Your name")
	command(t, ctx, n, "billing", "verify")
}
