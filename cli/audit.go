package cli

import (
	"cmp"
	"fmt"
	"net/http"
	"strings"

	"github.com/spf13/cobra"

	"github.com/conclave-voice/conclave/api/v1"
)

func auditCommand() *cobra.Command {
	return group("audit", "Show the audit trail",
		`The audit trail has an entry for each change made through the API, the portal or the command line,
for each command to a conference, for each export of usage records and download of a recording,
and for refused requests. Callers' DTMF commands are in the history of their conference.`,
		func(c *connection) []*cobra.Command { return []*cobra.Command{listAudit(c)} })
}

func listAudit(c *connection) *cobra.Command {
	var span period
	var who, object, operation, customer, zone string
	var limit int
	var newest bool
	cmd := &cobra.Command{Use: "list", Short: "List changes, with their authors and previous values", Args: cobra.NoArgs,
		Example: `  conclave audit list --newest --limit 20
  conclave audit list --object "Weekly"
  conclave audit list --who alice --from "2026-03-01 09:00" --to 2026-03-02 --zone Europe/Berlin
  conclave audit list --operation limit-account --output json`,
		RunE: c.run(func(t task) error {
			q := newQuery()
			in, err := location(zone)
			if err != nil {
				return err
			}
			if err := span.addIn(q, zone); err != nil {
				return err
			}
			if err := q.addCustomer(t, customer); err != nil {
				return err
			}
			q.add("who", who)
			q.add("object", object)
			q.add("operation", operation)
			q.addBool("newest", newest)
			return table(t.printer, limited[v1.TrailEntry](t, "/audit", q, limit), "AT WHO FROM NODE OPERATION OBJECT CHANGES", func(e v1.TrailEntry) []any {
				return []any{e.At.In(in).Format("2006-01-02 15:04:05Z07:00"), e.Who, e.Address, e.Node.Node, e.Operation, objectText(e), changesText(e)}
			})
		})}
	span.flags(cmd)
	f := cmd.Flags()
	f.StringVar(&zone, "zone", "", "time `ZONE` of --from, --to and the list, such as Europe/Berlin; default: UTC")
	f.StringVar(&who, "who", "", "only actions by this `TOKEN`: name or id")
	f.StringVar(&object, "object", "", "only actions on this `OBJECT`, such as a room, an account or a node: name or id")
	f.StringVar(&operation, "operation", "", "only this `OPERATION`, as the list shows it")
	f.StringVar(&customer, "customer", "", "only entries of this `CUSTOMER`: id or name")
	f.BoolVar(&newest, "newest", false, "list the newest first")
	f.IntVar(&limit, "limit", 0, "maximum number to list; 0: all")
	return cmd
}

func objectText(e v1.TrailEntry) string {
	return strings.TrimSpace(e.Kind + " " + cmp.Or(e.ObjectName, e.ObjectID))
}

// changesText summarizes the changes in one line.
func changesText(e v1.TrailEntry) string {
	var parts []string
	if e.Refused != 0 {
		parts = append(parts, fmt.Sprintf("refused: %d %s", e.Refused, http.StatusText(e.Refused)))
	}
	if e.Omitted > 0 {
		parts = append(parts, fmt.Sprintf("%d more were refused before", e.Omitted))
	}
	for _, f := range e.Fields {
		switch {
		case f.Secret:
			parts = append(parts, f.Name+": changed")
		case f.Old == "" || f.Old == f.New:
			parts = append(parts, f.Name+": "+f.New)
		default:
			parts = append(parts, fmt.Sprintf("%s: %s → %s", f.Name, f.Old, cmp.Or(f.New, "nothing")))
		}
	}
	return strings.Join(parts, "; ")
}
