package cli

import (
	"errors"
	"fmt"
	"net/http"
	"strings"

	"github.com/spf13/cobra"

	"github.com/conclave-voice/conclave/api/client"
	"github.com/conclave-voice/conclave/api/v1"
)

func holdReplay(c *connection) *cobra.Command {
	return &cobra.Command{Use: "hold", Short: "Hold the replay at all nodes, before a restore that is to undo a change", Args: cobra.NoArgs,
		Long: `After a restore, the nodes replay all changes that the backup lacks, unwanted ones too. With a hold they
work without the database instead, until conclave journal release. Calls continue meanwhile.`,
		RunE: c.run(func(t task) error {
			var o v1.ReplayOrdered
			if err := client.Send(t, t.node, http.MethodPost, client.Path("journal", "replay", "hold"), nil, &o); err != nil {
				return err
			}
			if len(o.Unreached) > 0 {
				return fmt.Errorf("the replay is held, but not at %s: keep them stopped until the release, or hold again when they are back",
					strings.Join(o.Unreached, ", "))
			}
			t.done("The replay is held. Restore the backup, then run: conclave journal changes")
			return nil
		})}
}

func listLostChanges(c *connection) *cobra.Command {
	return &cobra.Command{Use: "changes", Short: "List the configuration changes of a replay that is held", Args: cobra.NoArgs,
		RunE: c.run(func(t task) error {
			r, err := client.Get[v1.Replay](t, t.node, client.Path("journal", "replay"), nil)
			switch {
			case err != nil:
				return err
			case t.json:
				return t.one(r)
			case !r.Held:
				return errors.New("the replay is not held; run conclave journal hold before a restore")
			case !r.Waiting:
				return errors.New("the replay is held, but this node has not found a restored database yet; restore it, or try again in a moment")
			}
			return table(t.printer, each(r.Changes), "ID AT WHO OPERATION OBJECT FIELDS", func(l v1.LostChange) []any {
				return []any{l.ID, l.At, l.Who, l.Operation, l.Object, l.Fields}
			})
		})}
}

func releaseReplay(c *connection) *cobra.Command {
	var release v1.ReplayRelease
	cmd := &cobra.Command{Use: "release", Short: "End the hold, and replay the changes that are not left out", Args: cobra.NoArgs,
		Example: "  conclave journal release --leave-out 019b6f3e-5a41-7c02-9d3e-8f1a2b3c4d5e",
		RunE: c.run(func(t task) error {
			var o v1.ReplayOrdered
			if err := client.Send(t, t.node, http.MethodPost, client.Path("journal", "replay", "release"), release, &o); err != nil {
				return err
			}
			t.done("The replay is released; changes left out: %d.", len(release.LeaveOut))
			if len(o.Unreached) > 0 {
				t.done("Not reached yet: %s. If the alarm about the hold stays, release it there too.", strings.Join(o.Unreached, ", "))
			}
			return nil
		})}
	cmd.Flags().StringSliceVar(&release.LeaveOut, "leave-out", nil, "`IDS` of changes that are not replayed, from conclave journal changes")
	return cmd
}
