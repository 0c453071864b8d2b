package cli

import (
	"errors"
	"fmt"
	"net/http"
	"net/url"
	"os"
	"strings"

	"github.com/spf13/cobra"

	"github.com/conclave-voice/conclave/api/client"
	"github.com/conclave-voice/conclave/api/v1"
)

func inviteToRoom(c *connection) *cobra.Command {
	moderators, calendar := false, ""
	var in v1.SendInvitation
	cmd := &cobra.Command{Use: "invitation ROOM", Short: "Write an invitation to a room's conferences", Args: cobra.ExactArgs(1),
		Long: "Prints an invitation text with the conference times, the access numbers and the access code.\n" +
			"With --calendar, it also writes a calendar event. With --to, the node sends both by e-mail.",
		Example: `  conclave rooms invitation "Monday round"
  conclave rooms invitation "Monday round" --calendar round.ics
  conclave rooms invitation "Monday round" --to ann@example.com,bob@example.com`,
		RunE: c.runOn(task.room, func(t task, id string) error {
			query := url.Values{}
			if moderators {
				query.Set("for", "hosts")
			}
			if len(in.To) > 0 {
				var sent v1.SentInvitation
				if err := client.Send(t, t.node, http.MethodPost, client.Path("rooms", id, "invitation")+"?"+query.Encode(), in, &sent); err != nil {
					return err
				}
				t.done("on its way to %s", plain(strings.Join(sent.To, ", ")))
				return nil
			}
			i, err := client.Get[v1.Invitation](t, t.node, client.Path("rooms", id, "invitation"), query)
			if err == nil && i.Link == "" && len(i.Numbers) == 0 { // the node does not know where browsers reach it
				query.Set("origin", strings.TrimSuffix(c.api, "/"))
				i, err = client.Get[v1.Invitation](t, t.node, client.Path("rooms", id, "invitation"), query)
			}
			if err != nil {
				return err
			}
			if calendar != "" {
				if i.Calendar == "" {
					return errors.New("the room has no schedule, so there is no calendar event: set one with conclave rooms edit --start")
				}
				if err := os.WriteFile(calendar, []byte(i.Calendar), 0o600); err != nil {
					return fmt.Errorf("write the event: %w", err)
				}
			}
			if t.json {
				return t.one(i)
			}
			for line := range strings.Lines(i.Text) {
				t.done("%s", plain(strings.TrimSuffix(line, "\n")))
			}
			return nil
		})}
	cmd.Flags().StringSliceVar(&in.To, "to", nil, "send it to these comma-separated e-mail `ADDRESSES`")
	cmd.Flags().StringVar(&in.Words, "words", "", "with --to: `TEXT` above the invitation")
	cmd.Flags().BoolVar(&moderators, "moderators", false, "invite moderators, with their code")
	keepFormerFlag(cmd.Flags(), "hosts", "moderators")
	cmd.Flags().StringVar(&calendar, "calendar", "", "`FILE` to write the calendar event to (.ics)")
	return cmd
}
