package cli

import (
	"fmt"
	"net/http"
	"os"
	"strings"
	"text/tabwriter"

	"github.com/spf13/cobra"

	"github.com/conclave-voice/conclave/api/client"
	"github.com/conclave-voice/conclave/api/v1"
	"github.com/conclave-voice/conclave/internal/holidayfile"
)

var skipReasons = map[holidayfile.Reason]string{
	holidayfile.Past: "in the past", holidayfile.Distant: "more than two years ahead", holidayfile.Cancelled: "cancelled",
	holidayfile.Observance: "marked as observances", holidayfile.Recurrence: "not repeated once a year by date or weekday",
	holidayfile.TimeZone: "in an unknown time zone", holidayfile.Unreadable: "without a valid start and end",
	holidayfile.OverLimit: "beyond the limit of holidays", holidayfile.Duplicate: "already in the list",
}

func (g *groupCommands) importHolidays(c *connection) *cobra.Command {
	dryRun := false
	cmd := &cobra.Command{Use: "import-holidays GROUP FILE", Short: "Add the holidays of a calendar file to opening hours",
		Long: "Adds the yearly events of an iCalendar file, and its dates of the next two years. Events that are not used are named.",
		Args: cobra.ExactArgs(2), Example: "  conclave groups import-holidays main holidays.ics --dry-run",
		RunE: c.run(func(t task) error {
			path, err := g.find(t)
			if err != nil {
				return err
			}
			group, err := client.Get[v1.Group](t, t.node, path, nil)
			if err != nil {
				return err
			}
			found, err := readCalendar(t, group.ID, t.args[1])
			if err != nil {
				return err
			}
			if !dryRun && len(found.Holidays) > 0 {
				all := group.Hours.Holidays
				for _, h := range found.Holidays {
					all = append(all, h.Entry)
				}
				edit := v1.GroupSettings{Hours: &v1.OpeningHoursEdit{Holidays: &all}}
				if err := client.Send(t, t.node, http.MethodPatch, path, edit, nil); err != nil {
					return err
				}
			}
			if t.json {
				return t.encode(found)
			}
			return printHolidays(t.printer, found.Holidays)
		})}
	cmd.Flags().BoolVar(&dryRun, "dry-run", false, "only show the holidays that would be added")
	return cmd
}

// readCalendar warns of the events that are not used.
func readCalendar(t task, group, name string) (found v1.CalendarHolidays, _ error) {
	file, err := os.Open(name)
	if err != nil {
		return found, err
	}
	defer file.Close()
	err = t.node.Upload(t, client.Path("groups", group, "calendar"), nil, file, &found)
	for _, s := range found.Skipped {
		warning := fmt.Sprintf("not used, %s (%d): %s", skipReasons[holidayfile.Reason(s.Reason)], s.Count, strings.Join(s.Names, "; "))
		showWarnings(t.cmd.ErrOrStderr(), []string{warning})
	}
	return found, err
}

func printHolidays(p printer, holidays []v1.Holiday) error {
	w := tabwriter.NewWriter(p.w, 0, 8, 2, ' ', 0)
	fmt.Fprint(w, "NEXT\tHOLIDAY\n")
	for _, h := range holidays {
		if h.Past {
			h.First = "past"
		}
		fmt.Fprintf(w, "%s\t%s\n", h.First, plain(h.Entry))
	}
	return w.Flush()
}
