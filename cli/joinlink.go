package cli

import (
	"cmp"
	"net/http"
	"strings"

	"github.com/spf13/cobra"

	"github.com/conclave-voice/conclave/api/client"
	"github.com/conclave-voice/conclave/api/v1"
)

func linkToRoom(c *connection) *cobra.Command {
	var in v1.MakeJoinLink
	until := ""
	cmd := &cobra.Command{Use: "link ROOM", Short: "Create a link for joining in a browser, without a code", Args: cobra.ExactArgs(1),
		Long: "Anyone who has the link can use it until it expires. Changing the room's code for its role revokes all such links.\n" +
			"Without the part after the #, the page asks for the access code.",
		Example: `  conclave rooms link "Monday round"
  conclave rooms link "Monday round" --role moderator --name "Ann Miller" --until 2027-01-31`,
		RunE: c.runOn(task.room, func(t task, id string) (err error) {
			if in.Until, err = instant("until", until, ""); err != nil {
				return err
			}
			if in.Role == "moderator" {
				in.Role = "host" // the API's word
			}
			var link v1.JoinLink
			if err := client.Send(t, t.node, http.MethodPost, client.Path("rooms", id, "links"), in, &link); err != nil {
				return err
			}
			link.URL = cmp.Or(link.URL, strings.TrimSuffix(c.api, "/")+link.Path)
			if t.json {
				return t.one(link)
			}
			t.done("%s", plain(link.URL))
			return nil
		})}
	cmd.Flags().StringVar(&in.Role, "role", "guest", "guest or moderator")
	cmd.Flags().StringVar(&in.Name, "name", "", "display name; default: the page asks for one")
	cmd.Flags().StringVar(&until, "until", "",
		"`TIME` in UTC at which the link expires, within a year; default: when the next scheduled conference ends, or in 24 hours")
	return cmd
}
