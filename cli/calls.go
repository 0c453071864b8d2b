package cli

import (
	"iter"
	"strings"

	"github.com/spf13/cobra"

	"github.com/conclave-voice/conclave/api/v1"
)

func callsCommand() *cobra.Command {
	return group("calls", "Trace, make and control calls", "Every call that reaches a node leaves a trace, whatever its outcome.",
		func(c *connection) []*cobra.Command {
			return append(controlCommands(c), listCalls(c), showCall(c), showCallLog(c), showCallReport(c), connectNumbers(c))
		})
}

func listCalls(c *connection) *cobra.Command {
	var span period
	var limit int
	var newest bool
	var number, room, outcome, customer, user, callID string
	cmd := &cobra.Command{Use: "list [USER|NUMBER|CALL-ID]", Short: "List calls by start time, or search them", Args: cobra.MaximumNArgs(1),
		Long: `Lists the legs of calls, the oldest first. With an argument or with --user, --number, --call-id,
--room or --outcome it searches, and lists the newest first.`,
		Example: `  conclave calls list --newest --limit 20
  conclave calls list alice --outcome failed
  conclave calls list --number "089 123456" --from 2026-03-01
  conclave calls list --number 2637 --outcome failed    # numbers with these digits, such as the last
  conclave calls list --room Weekly --outcome lost
  conclave calls list --outcome 5xx --limit 10`,
		RunE: c.run(func(t task) error {
			q := newQuery()
			if err := span.add(q); err != nil {
				return err
			}
			if err := q.addCustomer(t, customer); err != nil {
				return err
			}
			search := strings.Join(t.args, "")
			q.add("search", search)
			q.add("user", user)
			q.add("sipCallId", callID)
			q.add("number", number)
			q.add("room", room)
			q.add("outcome", outcome)
			if newest || search+user+callID+number+room+outcome != "" && !t.cmd.Flags().Changed("newest") {
				q.add("newest", "true")
			}
			return callTable(t, limited[v1.Call](t, "/calls", q, limit))
		})}
	span.flags(cmd)
	f := cmd.Flags()
	f.StringVar(&number, "number", "", "only calls from or to this `NUMBER`, in any notation, or a part of it; for a SIP user, its name")
	f.StringVar(&user, "user", "", "only calls from or to this SIP `USER`, also the refused ones")
	f.StringVar(&callID, "call-id", "", "only legs with this SIP `CALL-ID`")
	f.StringVar(&room, "room", "", "only calls that were in this `ROOM`: name or id")
	f.StringVar(&outcome, "outcome", "", "only calls with this outcome: a `CAUSE` as the list shows it, a SIP status such as 486 or "+
		"5xx, failed, or in-progress")
	f.StringVar(&customer, "customer", "", "only calls of this `CUSTOMER`: id or name")
	f.BoolVar(&newest, "newest", false, "list the newest first")
	f.IntVar(&limit, "limit", 0, "maximum number to list; 0: all")
	return cmd
}

func callTable(t task, calls iter.Seq2[v1.Call, error]) error {
	return table(t.printer, calls, "ID FROM TO SOURCE STARTED ANSWERED ENDED STATUS CAUSE", func(v v1.Call) []any {
		return []any{v.ID, v.From, v.To, v.Source, v.StartedAt, v.AnsweredAt, v.EndedAt, orNone(v.SIPStatus), v.Cause}
	})
}
