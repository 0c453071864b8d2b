package cli

import (
	"cmp"
	"fmt"
	"maps"
	"net/http"
	"slices"
	"strings"
	"text/tabwriter"
	"time"

	"github.com/spf13/cobra"

	"github.com/conclave-voice/conclave/api/client"
	"github.com/conclave-voice/conclave/api/fields"
	"github.com/conclave-voice/conclave/api/v1"
)

func officeCommand() *cobra.Command {
	return group("office", "Manage a customer's phone system",
		"The SIP users of a customer form an office, which has feature codes, voice mail and shared speed dials.",
		func(c *connection) []*cobra.Command {
			return []*cobra.Command{showOffice(c), setOffice(c), makeCallLink(c), listCallLinks(c), revokeCallLink(c), revokeCallLinks(c)}
		})
}

func showOffice(c *connection) *cobra.Command {
	return &cobra.Command{Use: "show CUSTOMER", Short: "Show a customer's office settings and feature codes", Args: cobra.ExactArgs(1),
		RunE: c.run(func(t task) error {
			v, err := client.Get[v1.Office](t, t.node, client.Path("customers", t.args[0], "office"), nil)
			if err != nil {
				return err
			}
			return printOffice(t.printer, v)
		})}
}

func setOffice(c *connection) *cobra.Command {
	var edit v1.OfficeEdit
	var codes, speedDials []string
	cmd := &cobra.Command{Use: "set CUSTOMER", Short: "Change a customer's office settings", Args: cobra.ExactArgs(1),
		Long: "Changes only the settings whose flags are given. conclave office show lists the features.",
		Example: `  conclave office set Acme --voice-mail --ring-time 15s
  conclave office set Acme --code 'park=*60' --code redial=off --code pickup=default
  conclave office set Acme --speed-dial '1=+49 89 123450' --speed-dial 2=`,
		RunE: c.run(func(t task) (err error) {
			if edit.Codes, err = assignments("--code", "park=*70", codes); err != nil {
				return err
			}
			if edit.SpeedDials, err = assignments("--speed-dial", "1=+4989123450", speedDials); err != nil {
				return err
			}
			var v v1.Office
			if err := client.Send(t, t.node, http.MethodPatch, client.Path("customers", t.args[0], "office"), edit, &v); err != nil {
				return err
			}
			return printOffice(t.printer, v)
		})}
	f := cmd.Flags()
	f.StringArrayVar(&codes, "code", nil, "`FEATURE=CODE`, FEATURE=off or FEATURE=default; may be repeated")
	f.StringArrayVar(&speedDials, "speed-dial", nil, "shared speed dial, as `DIGITS=DESTINATION`; DIGITS= removes it; may be repeated")
	return editFlags(cmd, fields.Offices, &edit)
}

// assignments parses arguments of the form NAME=VALUE.
func assignments(kind, example string, arguments []string) (map[string]string, error) {
	all := map[string]string{}
	for _, a := range arguments {
		name, value, found := strings.Cut(a, "=")
		if !found {
			return nil, fmt.Errorf("%s %q: write it like %s", kind, a, example)
		}
		all[strings.TrimSpace(name)] = value
	}
	return all, nil
}

// argumentHints follow a code in the list of features.
var argumentHints = map[string]string{"slot": " 1-9", "required": " ...", "optional": " [...]"}

func printOffice(p printer, v v1.Office) error {
	defer p.warn(v)
	if p.json {
		return p.encode(v)
	}
	w := tabwriter.NewWriter(p.w, 0, 8, 2, ' ', 0)
	fmt.Fprintf(w, "customer\t%s\nvoice mail\t%s\nintercom\t%s\n", plain(v.CustomerName), onOrOff(v.VoiceMail), onOrOff(v.Intercom))
	fmt.Fprintf(w, "ring time\t%v\npark time\t%v\n", time.Duration(v.RingSeconds)*time.Second, time.Duration(v.ParkSeconds)*time.Second)
	if r := v.Recording; r.Allowed {
		kept := "as the node's default"
		if r.RetentionDays > 0 {
			kept = fmt.Sprintf("for %d days", r.RetentionDays)
		}
		fmt.Fprintf(w, "recording\tallowed; announcement %s; kept %s\n", onOrOff(r.Announce), kept)
	}
	fmt.Fprint(w, "\nFEATURE\tCODE\tPURPOSE\n")
	for _, c := range v.Codes {
		code := v1.CodeOff
		if c.Code != "" {
			code = c.Code + argumentHints[c.Argument]
		}
		if c.Custom {
			code += " (default " + c.Default + ")"
		} else if c.Code == "" {
			code += " (" + c.Default + " is in use)"
		}
		fmt.Fprintf(w, "%s\t%s\t%s\n", c.Feature, code, c.Label)
	}
	if len(v.SpeedDials) > 0 {
		fmt.Fprintln(w)
		printSpeedDials(w, v.SpeedDials)
	}
	return w.Flush()
}

func printSpeedDials(w *tabwriter.Writer, all map[string]string) {
	fmt.Fprint(w, "SPEED-DIAL\tDESTINATION\n")
	numerically := func(a, b string) int { return cmp.Or(cmp.Compare(len(a), len(b)), cmp.Compare(a, b)) }
	for _, digits := range slices.SortedFunc(maps.Keys(all), numerically) {
		fmt.Fprintf(w, "%s\t%s\n", digits, plain(all[digits]))
	}
}

func onOrOff(on bool) string {
	if on {
		return "on"
	}
	return "off"
}
