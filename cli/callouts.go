package cli

import (
	"errors"
	"fmt"
	"net/http"
	"slices"
	"time"

	"github.com/spf13/cobra"

	"github.com/conclave-voice/conclave/api/client"
	"github.com/conclave-voice/conclave/api/v1"
	"github.com/conclave-voice/conclave/internal/pacing"
	"github.com/conclave-voice/conclave/store"
)

const (
	// callPoll is the interval at which calls' outcomes are polled.
	callPoll = 500 * time.Millisecond
	// traceTime is how long a call's trace may take to get into the database.
	traceTime = 10 * time.Second
)

// errNoTrace is no failure of the call. Reporting it as one would make operators place the call again.
var errNoTrace = errors.New("the call is placed, but its outcome cannot be read now")

func callIntoRoom(c *connection) *cobra.Command {
	var role string
	cmd := &cobra.Command{Use: "call ROOM NUMBER...", Short: "Call people into the room's conference", Args: cobra.MinimumNArgs(2),
		Long: `Dials out to people, and prints the outcome of each call. The callee hears an invitation,
and must press 1 to join, which keeps answering machines out. The room's account pays
for the calls, within the limits that "conclave accounts edit" sets.`,
		Example: "  conclave rooms call Sales \"+49 89 123456\" \"+43 1 234567\"",
		RunE: c.runOn(task.room, func(t task, id string) error {
			var called v1.Page[v1.CalledNumber]
			if err := client.Send(t, t.node, http.MethodPost, client.Path("rooms", id, "calls"), v1.NewCalls{Numbers: t.args[1:], Role: role}, &called); err != nil {
				return err
			}
			return t.watchCalls(called.Items)
		})}
	cmd.Flags().StringVar(&role, "role", "", "moderator, speaker or listen-only; default: the room's guest role")
	return cmd
}

// watchCalls prints the calls' progress until each has joined or failed.
func (t task) watchCalls(called []v1.CalledNumber) error {
	failed := 0
	for _, number := range called {
		outcome := number.Problem
		if number.CallID != "" {
			in, text, err := t.outcomeOf(number.CallID, "join", "forward")
			if errors.Is(err, errNoTrace) {
				t.done("%s: %s", number.Number, err)
				continue
			}
			if err != nil {
				return err
			}
			if in {
				t.done("%s: in the conference", number.Number)
				continue
			}
			outcome = text
		}
		failed++
		t.done("%s: %s", number.Number, outcome)
	}
	if failed > 0 {
		return fmt.Errorf("%d of %d dial-out calls failed", failed, len(called))
	}
	return nil
}

// outcomeOf waits until a call has come to one of the wanted steps, or has ended.
func (t task) outcomeOf(id string, wanted ...string) (in bool, outcome string, err error) {
	asked := time.Now()
	for range pacing.Every(t, pacing.Real, callPoll) {
		call, err := client.Get[v1.CallTrace](t, t.node, client.Path("calls", id), nil)
		if e, refused := errors.AsType[*client.Error](err); refused && e.Status == http.StatusServiceUnavailable {
			return false, "", fmt.Errorf("%w; see conclave calls show %s later", errNoTrace, id)
		}
		if err != nil && (!client.IsNotFound(err) || time.Since(asked) > traceTime) {
			return false, "", err
		}
		if slices.ContainsFunc(call.Steps, func(s v1.CallStep) bool { return s.Outcome == "ok" && slices.Contains(wanted, s.Step) }) {
			return true, "", nil
		}
		if call.Cause == string(store.CauseNoInput) {
			return false, "answered, but did not join", nil
		}
		if !call.EndedAt.IsZero() {
			return false, call.Cause, nil
		}
	}
	return false, "", t.Err()
}

func connectNumbers(c *connection) *cobra.Command {
	var account string
	cmd := &cobra.Command{Use: "connect FROM TO --account NAME", Short: "Call two numbers, and connect them", Args: cobra.ExactArgs(2),
		Long: `Calls the first number and, once it has answered, the second. The first party hears ringback.
Both calls end when either does. The account pays for both, within the limits that
"conclave accounts edit" sets.`,
		Example: "  conclave calls connect \"+49 89 123456\" \"+43 1 234567\" --account conf1234",
		RunE: c.run(func(t task) error {
			var made v1.Connecting
			if err := client.Send(t, t.node, http.MethodPost, client.Path("accounts", account, "connections"), v1.NewConnection{From: t.args[0], To: t.args[1]}, &made); err != nil {
				return err
			}
			for _, s := range []struct{ step, done string }{{"answer", t.args[0] + " has answered, and hears ringback"}, {"connect", "they talk"}} {
				reached, cause, err := t.outcomeOf(made.CallID, s.step)
				if errors.Is(err, errNoTrace) {
					t.done("%s", err)
					return nil
				}
				if err != nil {
					return err
				}
				if !reached {
					return fmt.Errorf("the numbers are not connected: %s; see conclave calls show %s", cause, made.CallID)
				}
				t.done("%s", s.done)
			}
			return nil
		})}
	cmd.Flags().StringVar(&account, "account", "", "account that pays: name or id")
	_ = cmd.MarkFlagRequired("account") // the flag is there
	return cmd
}
