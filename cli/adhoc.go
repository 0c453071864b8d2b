package cli

import (
	"net/http"
	"strings"

	"github.com/spf13/cobra"

	"github.com/conclave-voice/conclave/api/client"
	"github.com/conclave-voice/conclave/api/v1"
)

func openConference(c *connection) *cobra.Command {
	var in v1.NewAdHocConference
	cmd := &cobra.Command{Use: "conference ID", Short: "Turn a call and its peer into an ad-hoc conference", Args: cobra.ExactArgs(1),
		Example: "  conclave calls conference CALL --name \"Order 4711\" --welcome custom-hello",
		RunE: c.run(func(t task) error {
			return sendAndPrint[v1.Commanded](t, http.MethodPost, client.Path("calls", t.args[0], "conference"), in)
		})}
	f := cmd.Flags()
	f.StringVar(&in.Name, "name", "", "name in lists and usage records")
	f.StringVar(&in.Owner, "owner", "", "`ACCOUNT` that pays; default: that of the call's SIP user, or the call's")
	f.StringVar(&in.Prompts.Welcome, "welcome", "", "uploaded `PROMPT` for each participant who joins")
	f.StringVar(&in.Prompts.Join, "join-prompt", "", "uploaded `PROMPT` that all hear when somebody joins")
	f.StringVar(&in.Prompts.Leave, "leave-prompt", "", "uploaded `PROMPT` that all hear when somebody leaves")
	f.StringVar(&in.Prompts.Music, "music", "", "uploaded `PROMPT` for a participant who is alone or on hold")
	return cmd
}

func listAdHocConferences(c *connection) *cobra.Command {
	var account string
	cmd := &cobra.Command{Use: "ad-hoc", Short: "List active ad-hoc conferences, with participants present and gone", Args: cobra.NoArgs,
		RunE: c.run(func(t task) error {
			q := newQuery()
			q.add("account", account)
			return table(t.printer, client.List[v1.AdHocConference](t, t.node, "/ad-hoc-conferences", q.Values), "ID NAME STARTED PRESENT GONE",
				func(v v1.AdHocConference) []any {
					var present, gone []string
					for _, m := range v.Present {
						present = append(present, m.Caller)
					}
					for _, m := range v.Gone {
						gone = append(gone, m.Caller)
					}
					return []any{v.ID, v.RoomName, v.StartedAt, strings.Join(present, ", "), strings.Join(gone, ", ")}
				})
		})}
	cmd.Flags().StringVar(&account, "account", "", "only those that this `ACCOUNT` owns: id or name")
	return cmd
}
