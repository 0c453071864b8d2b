package cli

import (
	"errors"
	"fmt"
	"net/http"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"github.com/conclave-voice/conclave/api/client"
	"github.com/conclave-voice/conclave/api/v1"
)

// controlCommands returns the commands for live calls. The API has more.
func controlCommands(c *connection) []*cobra.Command {
	off := false
	toggle := func(cmd *cobra.Command) *cobra.Command {
		cmd.Flags().BoolVar(&off, "off", false, "undo it")
		return cmd
	}
	state := func([]string) any { return v1.Switch{On: !off} }
	return append(lineCommands(c), liveCalls(c), makeCall(c), openConference(c),
		callCommand(c, "end ID", "End a call", nil),
		toggle(callCommand(c, "hold ID", "Put a call on hold", state)),
		toggle(callCommand(c, "mute ID", "Mute a call", state)),
		announceToCall(c),
		callCommand(c, "transfer ID TO", "Connect a call with a number, a SIP user or a SIP URI", func(args []string) any { return targetOf(args[1]) }),
		callCommand(c, "bridge ID OTHER", "Bridge two calls", func(args []string) any { return v1.OtherCall{Call: args[1]} }),
	)
}

// announceToCall sends the API's command whisper. Elsewhere that word means a private talk of two participants.
func announceToCall(c *connection) *cobra.Command {
	cmd := callCommand(c, "whisper ID TEXT", "Speak a text to one call alone", func(args []string) any { return v1.Words{Text: args[1]} })
	cmd.Use, cmd.Aliases = "announce ID TEXT", []string{"whisper"}
	return cmd
}

// callCommand sends a call the command named by the first word of use. body is nil if it has no body.
func callCommand(c *connection, use, short string, body func(args []string) any) *cobra.Command {
	words := strings.Fields(use)
	return &cobra.Command{Use: use, Short: short, Args: cobra.ExactArgs(len(words) - 1),
		RunE: c.run(func(t task) error {
			var sent any
			if body != nil {
				sent = body(t.args)
			}
			return t.sendAndReport(http.MethodPost, client.Path("calls", t.args[0], words[0]), sent, "done")
		})}
}

// targetOf treats input with letters as a name.
func targetOf(typed string) v1.Target {
	switch {
	case strings.HasPrefix(typed, "sip:"):
		return v1.Target{SIP: typed}
	case strings.ToLower(typed) != strings.ToUpper(typed):
		return v1.Target{User: typed}
	}
	return v1.Target{Number: typed}
}

func liveCalls(c *connection) *cobra.Command {
	var number, account string
	cmd := &cobra.Command{Use: "live", Short: "List the active calls on all reachable nodes", Args: cobra.NoArgs,
		RunE: c.run(func(t task) error {
			q := query{longPages()}
			q.add("number", number)
			q.add("account", account)
			const columns = "ID FROM TO STATUS STARTED NODE WITH QUEUE STREAM"
			return table(t.printer, client.List[v1.LiveCall](t, t.node, "/live-calls", q.Values), columns, func(v v1.LiveCall) []any {
				return []any{v.ID, v.From, v.To, v.Status, v.StartedAt, v.Node.Node, v.RoomName, v.Queue, v.Stream}
			})
		})}
	cmd.Flags().StringVar(&number, "number", "", "only calls from or to this `NUMBER` or SIP user")
	cmd.Flags().StringVar(&account, "account", "", "only calls that this `ACCOUNT` pays for")
	return cmd
}

func makeCall(c *connection) *cobra.Command {
	var in v1.NewCall
	var account string
	cmd := &cobra.Command{Use: "make TO --account NAME", Short: "Call a number, a SIP user or a SIP URI", Args: cobra.ExactArgs(1),
		Example: "  conclave calls make \"+49 89 1234567\" --account conf1234 --application Reminder\n  conclave calls make bob --account conf1234 --join CALL",
		RunE: c.run(func(t task) error {
			in.To = targetOf(t.args[0])
			return sendAndPrint[v1.Commanded](t, http.MethodPost, client.Path("accounts", account, "calls"), in)
		})}
	f := cmd.Flags()
	f.StringVar(&account, "account", "", "account that pays: name or id")
	f.StringVar(&in.Application, "application", "", "`APPLICATION` that controls the call once it is answered")
	f.StringVar(&in.Join, "join", "", "`CALL` whose conference the new call joins")
	f.StringVar(&in.From, "from", "", "`NUMBER` of the customer to present as caller ID")
	_ = cmd.MarkFlagRequired("account") // the flag exists
	cmd.MarkFlagsOneRequired("application", "join")
	return cmd
}

func queuesCommand() *cobra.Command {
	return group("queues", "Show the callers who are waiting for an agent", "Applications put callers into queues. A queue exists "+
		"while it has callers.",
		func(c *connection) []*cobra.Command {
			return []*cobra.Command{{Use: "list ACCOUNT", Short: "List an account's queues", Args: cobra.ExactArgs(1),
				RunE: c.run(func(t task) error {
					return table(t.printer, client.List[v1.Queue](t, t.node, client.Path("accounts", t.args[0], "queues"), nil), "NAME WAITING LONGEST AGENTS-WAITING TALKING",
						func(q v1.Queue) []any {
							return []any{q.Name, q.Waiting, time.Duration(q.LongestWait) * time.Second, q.Agents, q.Talking}
						})
				})}}
		})
}

func eventsCommand() *cobra.Command {
	c := &connection{}
	var types []string
	var customer, account, number, cursor string
	cmd := &cobra.Command{Use: "events", Short: "Stream the events of calls, conferences, queues and balances", Args: cobra.NoArgs,
		Long:    "Prints one JSON event per line until it is stopped. See docs/integrator/events.md.",
		Example: "  conclave events --type call,queue --account conf1234",
		RunE: c.run(func(t task) error {
			q := newQuery()
			if err := q.addCustomer(t, customer); err != nil {
				return err
			}
			q.add("account", account)
			q.add("number", number)
			q.add("cursor", cursor)
			q.add("type", strings.Join(types, ","))
			for message, err := range t.node.Events(t, q.Values) {
				if err != nil && t.Err() == nil {
					return errors.Join(err, errors.New("resume with --cursor and the cursor of the last line"))
				} else if err == nil {
					fmt.Fprintf(t.w, "%s\n", message)
				}
			}
			return nil
		})}
	c.flags(cmd)
	f := cmd.Flags()
	f.StringSliceVar(&types, "type", nil, "only these `TYPES`, such as call.ended, or a prefix such as call; default: all but speaker")
	f.StringVar(&customer, "customer", "", "only events of this `CUSTOMER`: id or name")
	f.StringVar(&account, "account", "", "only events of this `ACCOUNT`: id or name")
	f.StringVar(&number, "number", "", "only events of calls from or to this `NUMBER`")
	f.StringVar(&cursor, "cursor", "", "resume after the event with this `CURSOR`")
	return cmd
}
