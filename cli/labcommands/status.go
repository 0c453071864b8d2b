package labcommands

import (
	"context"
	"encoding/json"
	"fmt"
	"sync"

	"github.com/spf13/cobra"

	"github.com/conclave-voice/conclave/testenv/lab"
)

// view is a snapshot of a lab.
type view struct {
	lab.Status
	Seen []siteView `json:"seen"` // from each site's API
	has  provisioned
	dir  string
}

func statusCommand(d *directory) *cobra.Command {
	var watch bool
	var output string
	cmd := &cobra.Command{
		Use:   "status",
		Short: "Show nodes, links, conferences and callers",
		Long: `Shows which nodes are alive, the state of the links, how each site sees the others, the
conferences and participants that each site's own API reports, and what the lab's callers
hear. The sites may disagree: that is the point.`,
		Example: "  conclave lab status\n  conclave lab status --watch\n  conclave lab status -o json",
		Args:    cobra.NoArgs,
		RunE: running(d, func(cmd *cobra.Command, _ []string, c *lab.Client) error {
			switch {
			case output != "table" && output != "json":
				return fmt.Errorf("--output %q: write table or json", output)
			case watch && output == "json":
				return fmt.Errorf("--watch is for people: leave it out for JSON")
			}
			has, err := d.read()
			if err != nil {
				return err
			}
			if watch {
				return watchLab(cmd.Context(), c, has, d.path, cmd.OutOrStdout())
			}
			v, err := look(cmd.Context(), c, has, d.path)
			if err != nil {
				return err
			}
			if output == "json" {
				e := json.NewEncoder(cmd.OutOrStdout())
				e.SetIndent("", "  ")
				return e.Encode(v)
			}
			return v.write(cmd.OutOrStdout())
		}),
	}
	cmd.Flags().BoolVarP(&watch, "watch", "w", false, "keep refreshing until Ctrl-C")
	cmd.Flags().StringVarP(&output, "output", "o", "table", "table or json")
	return cmd
}

// look queries the lab, and the API of each site.
func look(ctx context.Context, c *lab.Client, has provisioned, dir string) (view, error) {
	status, err := c.Status(ctx)
	if err != nil {
		return view{}, err
	}
	v := view{Status: status, has: has, dir: dir, Seen: make([]siteView, len(homes(status.Plan)))}
	var group sync.WaitGroup
	for i, site := range homes(status.Plan) {
		group.Go(func() { v.Seen[i] = querySite(ctx, status, site, has.Token) })
	}
	group.Wait()
	return v, nil
}
