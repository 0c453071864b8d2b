package cli

import (
	"fmt"
	"net/http"

	"github.com/spf13/cobra"

	"github.com/conclave-voice/conclave/api/v1"
)

// block makes the command that stops fraud. undo is the command that lifts the block, with %q for the name.
func (k resource[T]) block(c *connection, undo string) *cobra.Command {
	return &cobra.Command{Use: "block " + k.argument(), Short: "Block " + article(k.one) + " and end its calls at all sites",
		Args: cobra.ExactArgs(1),
		Long: "Waits until the calls have ended, for up to six seconds. New calls are refused until the block is lifted.",
		RunE: c.run(func(t task) error {
			var v v1.Blocked
			if err := k.send(t, http.MethodPost, &v, "block"); err != nil {
				return err
			}
			if t.json {
				return t.one(v)
			}
			calls := "its calls have ended"
			if v.EmergencyCalls > 0 {
				calls = "its other calls have ended"
			}
			switch {
			case v.LiveCalls > 0:
				calls = fmt.Sprintf("%d of its calls have not ended yet (see conclave calls live)", v.LiveCalls)
			case v.Partial:
				calls += ", except at a node that does not respond"
			}
			if v.EmergencyCalls > 0 {
				calls = "emergency calls continue, and " + calls
			}
			t.done("blocked the %s %s; %s\nto lift the block: %s", k.one, plain(t.args[0]), calls, fmt.Sprintf(undo, t.args[0]))
			return nil
		})}
}

func (k resource[T]) unblock(c *connection, long string) *cobra.Command {
	return &cobra.Command{Use: "unblock " + k.argument(), Short: "Lift the block of " + article(k.one), Args: cobra.ExactArgs(1), Long: long,
		RunE: c.run(func(t task) error { return k.change(t, http.MethodPost, nil, "unblock") })}
}
