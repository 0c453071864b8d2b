package cli

import (
	"cmp"
	"fmt"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"github.com/conclave-voice/conclave/api/client"
	"github.com/conclave-voice/conclave/api/v1"
)

// callLogFlags select the log and its period.
type callLogFlags struct {
	span           period
	customer, zone string
}

func (f *callLogFlags) flags(cmd *cobra.Command) {
	f.span.flags(cmd)
	cmd.Flags().StringVar(&f.customer, "customer", "", "the `CUSTOMER`, which an operator must name: id or name")
	cmd.Flags().StringVar(&f.zone, "zone", "", "time `ZONE` of the period, of a file and of a report, such as Europe/Berlin; default: UTC")
}

func (f *callLogFlags) query(t task) (query, error) {
	q := newQuery()
	return q, cmp.Or(f.span.addIn(q, f.zone), q.addCustomer(t, f.customer))
}

func showCallLog(c *connection) *cobra.Command {
	var log callLogFlags
	var file reportFlags
	var direction, outcome, user, group string
	var limit int
	cmd := &cobra.Command{Use: "log [NAME|NUMBER]", Short: "List or export a customer's call log", Args: cobra.MaximumNArgs(1),
		Long: "Lists one line for each call, the newest first, with who has answered it.",
		Example: `  conclave calls log --customer Acme --outcome missed --limit 20
  conclave calls log "089 123456" --customer Acme
  conclave calls log --customer Acme --from 2026-03-01 --zone Europe/Berlin --file calls.xlsx`,
		RunE: c.run(func(t task) error {
			q, err := log.query(t)
			if err != nil {
				return err
			}
			q.add("search", strings.Join(t.args, ""))
			q.add("direction", direction)
			q.add("outcome", outcome)
			q.add("user", user)
			q.add("group", group)
			if file.file != "" {
				q.add("zone", log.zone)
				return file.export(t, "/call-log", q)
			}
			const columns = "ID STARTED DIRECTION FROM TO OUTCOME ANSWERED-BY WAIT TALK"
			return table(t.printer, limited[v1.LoggedCall](t, "/call-log", q, limit), columns, func(v v1.LoggedCall) []any {
				return []any{v.ID, v.StartedAt, v.Direction, partyNames(v.From), partyNames(v.To), v.Outcome, partyNames(v.AnsweredBy...),
					time.Duration(v.WaitSeconds) * time.Second, time.Duration(v.TalkSeconds) * time.Second}
			})
		})}
	log.flags(cmd)
	f := cmd.Flags()
	f.StringVar(&direction, "direction", "", "only calls of this `DIRECTION`: incoming, outgoing or internal")
	f.StringVar(&outcome, "outcome", "", "only calls with this `OUTCOME`, as the list shows it; missed includes abandoned and voice-mail")
	f.StringVar(&user, "user", "", "only calls from or for this SIP `USER`")
	f.StringVar(&group, "group", "", "only calls that have come to this `GROUP`: name, extension or id")
	f.StringVar(&file.file, "file", "", "export to this new `FILE`, whose name ends in .csv or .xlsx")
	f.IntVar(&limit, "limit", 0, "maximum number to list; 0: all")
	cmd.MarkFlagsMutuallyExclusive("file", "limit")
	return cmd
}

func partyNames(parties ...v1.CallParty) string {
	var names []string
	for _, p := range parties {
		names = append(names, cmp.Or(p.Name, p.Number, p.Kind))
	}
	return strings.Join(names, ", ")
}

func showCallReport(c *connection) *cobra.Command {
	var log callLogFlags
	cmd := &cobra.Command{Use: "report", Short: "Sum a customer's calls by hour and by queue", Args: cobra.NoArgs,
		Long:    "Shows the missed calls of each hour of the day, and each queue's waits.\nThe default period is the last 7 days.",
		Example: "  conclave calls report --customer Acme --zone Europe/Berlin",
		RunE: c.run(func(t task) error {
			q, err := log.query(t)
			if err != nil {
				return err
			}
			q.add("zone", log.zone)
			report, err := client.Get[v1.CallReport](t, t.node, "/call-log/report", q.Values)
			if err != nil {
				return err
			}
			if t.json {
				return t.encode(report)
			}
			return printCallReport(t.printer, report)
		})}
	log.flags(cmd)
	return cmd
}

func printCallReport(p printer, report v1.CallReport) error {
	if report.Truncated {
		p.done("The period has too many calls. This report begins at %s.", clock(report.From))
	}
	var hours [][]any
	for hour, n := range report.Hours {
		if n.Calls > 0 {
			hours = append(hours, []any{fmt.Sprintf("%02d:00", hour), n.Calls, n.Outgoing, n.Answered, n.Missed})
		}
	}
	hours = append(hours, []any{"total", report.Total.Calls, report.Total.Outgoing, report.Total.Answered, report.Total.Missed})
	err := table(p, each(hours), "HOUR CALLS OUTGOING ANSWERED MISSED", func(row []any) []any { return row })
	if err != nil || len(report.Queues) == 0 {
		return err
	}
	p.done("")
	const columns = "QUEUE CALLS ANSWERED ABANDONED CALLBACKS OVERFLOWED AVERAGE-WAIT LONGEST-WAIT"
	return table(p, each(report.Queues), columns, func(q v1.QueueReport) []any {
		n := q.Total
		average := time.Duration(n.WaitSeconds) * time.Second / time.Duration(max(n.Waited, 1))
		return []any{q.Queue.Name, n.Calls, n.Answered, n.Abandoned, n.Callbacks, n.Overflowed, average.Round(time.Second),
			time.Duration(n.LongestWaitSeconds) * time.Second}
	})
}
