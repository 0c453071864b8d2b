package cli

import (
	"cmp"
	"fmt"
	"net/http"
	"strings"

	"github.com/spf13/cobra"

	"github.com/conclave-voice/conclave/api/client"
	"github.com/conclave-voice/conclave/api/fields"
	"github.com/conclave-voice/conclave/api/v1"
)

func devicesCommand() *cobra.Command {
	return group("devices", "Manage phones that set themselves up",
		"A device fetches its settings from a secret URL, and logs in as its SIP user with a password of its own.",
		func(c *connection) []*cobra.Command {
			return []*cobra.Command{listDevices(c), addDevice(c), editDevice(c), resetDevice(c), removeDevice(c)}
		})
}

func devicePath(t task) string { return client.Path("sip-users", t.args[0], "devices", t.args[1]) }

func listDevices(c *connection) *cobra.Command {
	var customer string
	cmd := &cobra.Command{Use: "list [USERNAME]", Short: "List all devices, or those of a SIP user", Args: cobra.MaximumNArgs(1),
		RunE: c.run(func(t task) error {
			path, q := "/devices", query{longPages()}
			if len(t.args) > 0 {
				path, q = client.Path("sip-users", t.args[0], "devices"), newQuery()
			} else if err := q.addCustomer(t, customer); err != nil {
				return err
			}
			devices := client.List[v1.Device](t, t.node, path, q.Values)
			return table(t.printer, devices, "USER NAME VENDOR LOGIN TIME-ZONE KEYS", func(d v1.Device) []any {
				return []any{d.SIPUser, d.Name, d.Vendor, cmp.Or(d.Login, "needs a new URL"), d.TimeZone, strings.Join(d.Keys, ",")}
			})
		})}
	cmd.Flags().StringVar(&customer, "customer", "", "without a username, only the devices of this `CUSTOMER`: id or name")
	return cmd
}

func addDevice(c *connection) *cobra.Command {
	var in v1.NewDevice
	cmd := issuingURL(c, &cobra.Command{Use: "add USERNAME NAME", Short: "Add a device to a SIP user and print its URL, once",
		Example: `  conclave devices add bob Desk --vendor yealink --time-zone Europe/Berlin --keys '101,*701=Park 1'
  conclave devices add bob Mobile --vendor linphone --qr`},
		func(t task) (string, any) {
			in.Name, in.Vendor = t.args[1], strings.ToLower(in.Vendor)
			return client.Path("sip-users", t.args[0], "devices"), in
		})
	addFlags(cmd, fields.Devices, &in)
	_ = cmd.MarkFlagRequired("vendor") // the flag is there
	return cmd
}

func resetDevice(c *connection) *cobra.Command {
	return issuingURL(c, &cobra.Command{Use: "reset USERNAME NAME", Short: "Generate a new URL for a device and print it, once",
		Long: "The old URL and its password stop working."},
		func(t task) (string, any) { return devicePath(t) + "/url", nil })
}

// issuingURL completes a command whose request returns a device's URL.
func issuingURL(c *connection, cmd *cobra.Command, request func(task) (path string, body any)) *cobra.Command {
	qr := cmd.Flags().Bool("qr", false, "for Linphone, also print the URL as a QR code")
	cmd.Args, cmd.RunE = cobra.ExactArgs(2), c.run(func(t task) error {
		var setup v1.DeviceSetup
		path, body := request(t)
		if err := client.Send(t, t.node, http.MethodPost, path, body, &setup); err != nil {
			return err
		}
		if t.json {
			return t.one(setup)
		}
		if *qr && setup.QR != nil {
			fmt.Fprint(cmd.OutOrStdout(), drawQR(setup.QR))
		}
		t.done("%s", plain(setup.URL))
		return nil
	})
	return cmd
}

// drawQR draws two rows in each line. It sets the colours, because many readers need black on white.
func drawQR(rows []string) string {
	const margin, blackOnWhite, reset = 4, "\x1b[30;107m", "\x1b[0m"
	black := func(x, y int) int {
		if y >= 0 && y < len(rows) && x >= 0 && x < len(rows[y]) && rows[y][x] == '1' {
			return 1
		}
		return 0
	}
	var b strings.Builder
	for y := -margin; y < len(rows)+margin; y += 2 {
		b.WriteString(blackOnWhite)
		for x := -margin; x < len(rows)+margin; x++ {
			b.WriteRune([]rune(" ▀▄█")[black(x, y)+2*black(x, y+1)])
		}
		b.WriteString(reset + "\n")
	}
	return b.String()
}

func editDevice(c *connection) *cobra.Command {
	var in v1.DeviceEdit
	return editFlags(&cobra.Command{Use: "edit USERNAME NAME", Short: "Change a device", Args: cobra.ExactArgs(2),
		Long: "The phone gets the change when it next fetches its settings.",
		RunE: c.run(func(t task) error { return sendAndPrint[v1.Device](t, http.MethodPatch, devicePath(t), in) })}, fields.Devices, &in)
}

func removeDevice(c *connection) *cobra.Command {
	var yes bool
	cmd := &cobra.Command{Use: "remove USERNAME NAME", Short: "Remove a device, and revoke its URL and password", Args: cobra.ExactArgs(2),
		Long: "The user's own password, its other phones and active calls are not affected.",
		RunE: c.run(func(t task) error {
			device := plain(fmt.Sprintf("the device %s of %s", t.args[1], t.args[0]))
			if err := t.confirm(yes, "Remove "+device+"? This cannot be undone."); err != nil {
				return err
			}
			return t.sendAndReport(http.MethodDelete, devicePath(t), nil, "removed %s", device)
		})}
	addYes(cmd, &yes)
	return cmd
}
