package cli

import (
	"cmp"
	"fmt"
	"maps"
	"net/url"
	"slices"
	"strconv"
	"strings"

	"github.com/spf13/cobra"

	"github.com/conclave-voice/conclave/api/client"
	"github.com/conclave-voice/conclave/api/v1"
)

func carrierFigures(c *connection) *cobra.Command {
	var hours int
	cmd := &cobra.Command{Use: "figures [CARRIER]", Args: cobra.MaximumNArgs(1),
		Short: "Show each carrier's answer ratio, failures, delay, call duration and audio quality",
		Long: `Covers the outbound calls of all nodes. With a carrier, it shows that one's figures over time.
PDD is the post-dial delay. MOS and LOSS-FROM rate the audio from the carrier, and LOSS-TO is the loss that it reports.`,
		Example: "  conclave carriers figures\n  conclave carriers figures \"Example Telecom\" --hours 1",
		RunE: c.run(func(t task) error {
			query := url.Values{"carrier": t.args, "hours": {strconv.Itoa(hours)}}
			report, err := client.Get[v1.CarrierReport](t, t.node, "/carrier-figures", query)
			if err != nil {
				return err
			}
			if t.json {
				return t.encode(report)
			}
			defer warnOfGaps(t, "calls", report.Silent, report.CompleteSince)
			return table(t.printer, each(figureRows(report)),
				"CARRIER PERIOD ATTEMPTS ANSWERED PDD DURATION MOS LOSS-FROM LOSS-TO FAILURES UNANSWERED", func(row []any) []any { return row })
		})}
	cmd.Flags().IntVar(&hours, "hours", 24, "how far to look back, from 1 to 24")
	return cmd
}

// figureRows leaves out the steps in which nothing has happened.
func figureRows(report v1.CarrierReport) (rows [][]any) {
	for _, carrier := range report.Items {
		add := func(period any, f v1.CarrierFigures) {
			rows = append(rows, []any{carrier.Name, period, f.Attempts, figureText("%.0f%%", 100, f.AnswerRatio),
				figureText("%.1fs", 1, f.PostDialSeconds), figureText("%.0fs", 1, f.DurationSeconds), figureText("%.1f", 1, f.MOS),
				figureText("%.1f%%", 100, f.LossFrom), figureText("%.1f%%", 100, f.LossTo), causesText(f.Failures), causesText(f.Unanswered)})
		}
		for _, step := range carrier.Steps {
			if step.Attempts > 0 || step.DurationSeconds != nil {
				add(step.From, step.CarrierFigures)
			}
		}
		add("total", carrier.Total)
	}
	return rows
}

func figureText(format string, scale float64, value *float64) string {
	if value == nil {
		return "unknown"
	}
	return fmt.Sprintf(format, scale**value)
}

// causesText begins with the most frequent cause.
func causesText(counts map[string]int64) string {
	causes := slices.Sorted(maps.Keys(counts))
	slices.SortStableFunc(causes, func(a, b string) int { return cmp.Compare(counts[b], counts[a]) })
	for i, cause := range causes {
		causes[i] = fmt.Sprintf("%s (%d)", strings.Replace(cause, "none", "no response", 1), counts[cause])
	}
	return strings.Join(causes, ", ")
}
