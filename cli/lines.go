package cli

import (
	"net/http"

	"github.com/spf13/cobra"

	"github.com/conclave-voice/conclave/api/client"
	"github.com/conclave-voice/conclave/api/v1"
)

// lineCommands are about the calls of desk phones.
func lineCommands(c *connection) []*cobra.Command {
	return []*cobra.Command{
		callsOfLine(c), parkCall(c),
		callCommand(c, "answer ID", "Answer a ringing call; a desk phone must support that", nil),
		callCommand(c, "deflect ID TO", "Send a ringing call to a number, a SIP user or a SIP URI",
			func(args []string) any { return targetOf(args[1]) }),
	}
}

func callsOfLine(c *connection) *cobra.Command {
	return &cobra.Command{Use: "line USER", Short: "List the calls of a SIP user's phones", Args: cobra.ExactArgs(1),
		RunE: c.run(func(t task) error {
			q := query{longPages()}
			q.add("user", t.args[0])
			return table(t.printer, client.List[v1.LiveCall](t, t.node, "/live-calls", q.Values), "ID STATE REMOTE NAME OTHER-CALL STARTED",
				func(v v1.LiveCall) []any {
					return []any{v.ID, v.State, v.Remote, v.RemoteName, v.OtherCallID, v.StartedAt}
				})
		})}
}

func parkCall(c *connection) *cobra.Command {
	var in v1.Parking
	cmd := &cobra.Command{Use: "park ID", Short: "Park a call that talks to a SIP user", Args: cobra.ExactArgs(1),
		RunE: c.run(func(t task) error {
			return sendAndPrint[v1.Commanded](t, http.MethodPost, client.Path("calls", t.args[0], "park"), in)
		})}
	cmd.Flags().IntVar(&in.Slot, "slot", 0, "`SLOT` from 1 to 9; default: the first free one")
	return cmd
}
