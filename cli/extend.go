package cli

import (
	"cmp"
	"errors"
	"net/http"
	"time"

	"github.com/spf13/cobra"

	"github.com/conclave-voice/conclave/api/client"
	"github.com/conclave-voice/conclave/api/v1"
)

func extendCommand(c *connection) *cobra.Command {
	var by time.Duration
	cmd := &cobra.Command{Use: "extend CONFERENCE", Short: "Put off the end of a scheduled conference, for this occurrence only",
		Args: cobra.ExactArgs(1), Example: "  conclave conferences extend Weekly --by 30m",
		RunE: c.runOn(task.conference, func(t task, id string) error {
			if by < time.Second {
				return errors.New("--by takes at least a second, such as 30m")
			}
			path := client.Path("conferences", id)
			state, err := client.Get[v1.ConferenceState](t, t.node, path, nil)
			if err != nil {
				return err
			}
			until := cmp.Or(state.ClosesAt, state.At).Add(by) // the node says why a conference without an end cannot be extended
			return t.sendAndReport(http.MethodPatch, path, v1.ConferenceEdit{ExtendUntil: &until},
				"%s is extended until %s", t.args[0], clock(until))
		})}
	cmd.Flags().DurationVar(&by, "by", 15*time.Minute, "add this `TIME`")
	return cmd
}
