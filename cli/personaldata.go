package cli

import (
	"cmp"
	"errors"
	"fmt"
	"io"
	"maps"
	"net/http"
	"slices"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"github.com/conclave-voice/conclave/api/client"
	"github.com/conclave-voice/conclave/api/v1"
	"github.com/conclave-voice/conclave/internal/pacing"
)

func personalDataCommand() *cobra.Command {
	return group("personal-data", "Export and erase the data of a number, a user or a customer",
		"An erasure removes numbers, names, recordings and messages. Amounts and later calls are kept.",
		func(c *connection) []*cobra.Command {
			list := listCommand(c, "List erasures", "/erasures", longPages(), "ID REQUESTED KIND DRY-RUN STATE DEFERRED",
				func(e v1.Erasure) []any {
					return []any{e.ID, e.RequestedAt, e.Kind, e.DryRun, e.State, len(e.Deferred) > 0 && !e.DryRun}
				})
			show := &cobra.Command{Use: "show ERASURE", Short: "Show an erasure", Args: cobra.ExactArgs(1),
				RunE: c.run(func(t task) error { return showErasure(t, t.args[0], false) })}
			return []*cobra.Command{exportPersonalData(c), erasePersonalData(c), list, show}
		})
}

func addSubjectFlags(cmd *cobra.Command, s *v1.Subject) {
	cmd.Flags().StringVar(&s.Number, "number", "", "phone `NUMBER`, in any notation")
	cmd.Flags().StringVar(&s.User, "user", "", "`NAME` of a SIP user, or a person's e-mail address; also a removed one")
	cmd.Flags().StringVar(&s.CustomerID, "customer", "", "`CUSTOMER`: id or name. Alone: all its data; otherwise only in its data")
	cmd.Flags().BoolVar(&s.Unlisted, "unlisted", false, "accept a --user that neither the customer nor its audit trail has")
	cmd.MarkFlagsOneRequired("number", "user", "customer")
	cmd.MarkFlagsMutuallyExclusive("number", "user")
}

// resolveSubject refuses an empty flag, which would widen the request.
func resolveSubject(t task, s *v1.Subject) (err error) {
	for name, value := range map[string]string{"number": s.Number, "user": s.User, "customer": s.CustomerID} {
		if value == "" && t.cmd.Flags().Changed(name) {
			return errors.New("--" + name + " is empty; give a value, or leave it out")
		}
	}
	s.CustomerID, err = t.customer(s.CustomerID)
	return err
}

func exportPersonalData(c *connection) *cobra.Command {
	var in v1.Subject
	cmd := &cobra.Command{Use: "export FILE", Short: "Write the data to a new ZIP file; -: standard output", Args: cobra.ExactArgs(1),
		Example: `  conclave personal-data export caller.zip --number "+49 89 123456"`,
		RunE: c.run(func(t task) error {
			if err := resolveSubject(t, &in); err != nil {
				return err
			}
			return t.save(t.args[0], 0o600, func(w io.Writer) error { return t.node.ExportPersonalData(t, in, w) })
		})}
	addSubjectFlags(cmd, &in)
	return cmd
}

func erasePersonalData(c *connection) *cobra.Command {
	var in v1.NewErasure
	var yes, detach bool
	cmd := &cobra.Command{Use: "erase", Short: "Erase the data for good", Args: cobra.NoArgs,
		Long:    "Starts an erasure, and waits for its result. It continues if this command is interrupted.",
		Example: `  conclave personal-data erase --number "+49 89 123456" --dry-run`,
		RunE: c.run(func(t task) error {
			question := "Erase the data of " + cmp.Or(in.Number, in.User, "the whole customer "+in.CustomerID) + "? This cannot be undone."
			if err := resolveSubject(t, &in.Subject); err != nil {
				return err
			}
			if err := t.confirm(yes || in.DryRun, question); err != nil {
				return err
			}
			var e v1.Erasure
			if err := client.Send(t, t.node, http.MethodPost, "/erasures", in, &e); err != nil {
				return err
			}
			return showErasure(t, e.ID, !detach)
		})}
	addSubjectFlags(cmd, &in.Subject)
	addYes(cmd, &yes)
	cmd.Flags().BoolVar(&in.DryRun, "dry-run", false, "only count the records")
	cmd.Flags().BoolVar(&detach, "no-wait", false, "do not wait for the result")
	return cmd
}

func showErasure(t task, id string, wait bool) error {
	for try := 1; ; try++ {
		e, err := client.Get[v1.Erasure](t, t.node, client.Path("erasures", id), nil)
		if err != nil {
			return fmt.Errorf("read erasure %s: %w", id, err)
		}
		if !wait || e.State != "running" {
			return printErasure(t.printer, e)
		}
		pacing.Sleep(t, pacing.Real, pacing.Backoff(100*time.Millisecond, 5*time.Second, try))
	}
}

func printErasure(p printer, e v1.Erasure) error {
	if p.json {
		return p.encode(e)
	}
	title, verb := "erasure", "erased"
	if e.DryRun {
		title, verb = "dry run", "would erase"
	}
	p.done("%s %s: %s", title, e.ID, e.State)
	notes := map[string]string{"recordings": " (whole, with the audio of all participants)", "names-in-recordings": " (the audio stays)"}
	for _, kind := range slices.Sorted(maps.Keys(e.Records)) {
		p.done("%s %s: %d%s", verb, kind, e.Records[kind], notes[kind])
	}
	for _, d := range e.Deferred {
		p.done("deferred %s: %s", d.Kind, describeDeferral(d))
	}
	for _, kind := range e.Kept {
		p.done("kept %s of the operator: only an operator's request erases them", kind)
	}
	if e.State == "waiting" {
		p.done("calls or recordings are in progress; they are erased when they end")
	} else if e.State == "done" && len(e.Records)+len(e.Deferred)+len(e.Kept) == 0 {
		p.done("no records were found")
	}
	for _, u := range e.InUse {
		p.done("still in the configuration: %s %s", u.Kind, plain(cmp.Or(u.Name, u.CustomerID)))
	}
	return nil
}

func describeDeferral(d v1.Deferral) string {
	switch {
	case len(d.Holds) > 0:
		return "at least until these holds are removed: " + strings.Join(d.Holds, ", ")
	case d.Until.IsZero():
		return "until the operator releases them"
	}
	return "until " + d.Until.UTC().Format(time.RFC3339) + ", when their protection ends"
}
