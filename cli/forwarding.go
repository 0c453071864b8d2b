package cli

import (
	"cmp"
	"fmt"
	"net/http"
	"text/tabwriter"

	"github.com/spf13/cobra"

	"github.com/conclave-voice/conclave/api/client"
	"github.com/conclave-voice/conclave/api/fields"
	"github.com/conclave-voice/conclave/api/v1"
)

func userForwarding(c *connection) *cobra.Command {
	var edit v1.CallForwardingEdit
	cmd := &cobra.Command{Use: "forwarding USERNAME", Short: "Show or change a SIP user's call forwarding, mobile and do not disturb",
		Args: cobra.ExactArgs(1),
		Long: "Changes only the settings whose flags are given. A destination is a number, an extension, a user or a group.\n" +
			"An empty one turns its forwarding off.",
		Example: `  conclave users forwarding bob --no-answer 102 --unregistered "+49 171 1234567"
  conclave users forwarding bob --always "" --do-not-disturb=false`,
		RunE: c.run(func(t task) error {
			v, err := showOrEdit[v1.CallForwarding](t, client.Path("sip-users", t.args[0], "forwarding"), edit, edit != v1.CallForwardingEdit{})
			if err != nil {
				return err
			}
			if t.json {
				return t.encode(v)
			}
			to := func(destination string) string { return cmp.Or(plain(destination), "-") }
			w := tabwriter.NewWriter(t.w, 0, 8, 2, ' ', 0)
			fmt.Fprintf(w, "always\t%s\nbusy\t%s\nno answer\t%s\nunregistered\t%s\nmobile\t%s\ndo not disturb\t%s\n",
				to(v.Always), to(v.Busy), to(v.NoAnswer), to(v.Unregistered), to(v.Mobile), onOrOff(v.DoNotDisturb))
			return w.Flush()
		})}
	return editFlags(cmd, fields.CallForwarding, &edit)
}

func userSpeedDials(c *connection) *cobra.Command {
	return &cobra.Command{Use: "speed-dials USERNAME [DIGITS=DESTINATION...]", Short: "Show or change a SIP user's own speed dials",
		Args:    cobra.MinimumNArgs(1),
		Long:    "DIGITS= removes a speed dial. The ones that all users share are set with conclave office set.",
		Example: `  conclave users speed-dials bob 1=102 "2=+49 89 123450" 3=`,
		RunE: c.run(func(t task) error {
			changes, err := assignments("speed dial", "1=+4989123450", t.args[1:])
			if err != nil {
				return err
			}
			path := client.Path("sip-users", t.args[0], "speed-dials")
			v, err := showOrEdit[v1.SpeedDials](t, path, v1.SpeedDials{SpeedDials: changes}, len(changes) > 0)
			switch {
			case err != nil:
				return err
			case t.json:
				return t.encode(v)
			case len(v.SpeedDials) == 0:
				t.done("none")
				return nil
			}
			w := tabwriter.NewWriter(t.w, 0, 8, 2, ' ', 0)
			printSpeedDials(w, v.SpeedDials)
			return w.Flush()
		})}
}

// showOrEdit returns a resource, after an edit if that changes something.
func showOrEdit[T any](t task, path string, edit any, changes bool) (v T, err error) {
	if !changes {
		return client.Get[T](t, t.node, path, nil)
	}
	err = client.Send(t, t.node, http.MethodPatch, path, edit, &v)
	return v, err
}
