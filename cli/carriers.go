package cli

import (
	"fmt"
	"net/http"
	"net/url"
	"reflect"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"github.com/conclave-voice/conclave/api/client"
	"github.com/conclave-voice/conclave/api/fields"
	"github.com/conclave-voice/conclave/api/v1"
	"github.com/conclave-voice/conclave/store/money"
)

func carriersCommand() *cobra.Command {
	cmd := group("carriers", "Manage and test carriers (SIP trunks for outbound calls)",
		`A carrier is a SIP trunk for outbound calls. Routes choose the carrier for each call.`,
		func(c *connection) []*cobra.Command {
			list := listCommand(c, "List carriers", "/carriers", longPages(), "ID NAME ADDRESS TRANSPORT USER BEFORE CODECS OFF CALLS STATE",
				func(v v1.Carrier) []any {
					return []any{v.ID, v.Name, v.Address, v.Transport, v.Username, v.Before, strings.Join(v.Codecs, ","), v.Off,
						v.State.Calls, carrierState(v)}
				})
			one := resource[v1.Carrier]{group: "carriers", one: "carrier"}
			return []*cobra.Command{list, one.show(c), setCarrier(c), editCarrier(c, one),
				one.removePermanently(c, "Also removes the routes to the carrier."),
				testCall(c), carrierFigures(c), carrierUsage(c)}
		})
	cmd.Aliases = []string{"trunks"}
	return cmd
}

// carrierState is how a carrier is, in a few words.
func carrierState(v v1.Carrier) string {
	switch {
	case !v.State.RestsSince.IsZero():
		return "down since " + v.State.RestsSince.Format(time.TimeOnly) + ": " + v.State.Problem
	case v.Register && !v.State.Registered:
		return "not registered: " + v.State.Problem
	case v.Register:
		return "registered"
	}
	return ""
}

func setCarrier(c *connection) *cobra.Command {
	var in v1.PutCarrier
	var passwordFile, caFile string
	cmd := &cobra.Command{Use: "set CARRIER ADDRESS", Short: "Add a carrier, or change it", Args: cobra.ExactArgs(2),
		Long: `Sets the carrier, named by id or name, to exactly these properties; the password is kept if none
is given. ADDRESS is its SIP HOST or HOST:PORT.`,
		Example: `  conclave carriers set "Example Telecom" sip.example.net --username c1234 --password-file secret
  conclave carriers set Gateway 192.0.2.7:5060 --before 00 --codecs PCMA,G729 --tariff "Example prices"
  conclave carriers set Secure sip.example.net --transport tls --from-domain example.net --header "X-Account: 1234"`,
		RunE: c.run(func(t task) error {
			in.Address = t.args[1]
			if passwordFile != "" {
				text, err := readFile(passwordFile)
				if err != nil {
					return fmt.Errorf("--password-file: %w", err)
				}
				password := strings.TrimRight(string(text), "\r\n")
				in.Password = &password
			}
			path := client.Path("carriers", t.args[0])
			var err error
			if in.SIP, err = carrierSIP(t, path, in.SIP, caFile); err != nil {
				return err
			}
			return sendAndPrint[v1.Carrier](t, http.MethodPut, path, in)
		})}
	f := cmd.Flags()
	f.StringVar(&passwordFile, "password-file", "", "`FILE` with the password; - is the standard input")
	f.StringVar(&caFile, "tls-ca-file", "", "`FILE` with the PEM certificates of the only CAs that may sign its certificate; "+
		"default: the node's CAs")
	return addFlags(cmd, fields.Carriers, &in)
}

// carrierSIP returns the SIP settings to send for the carrier at path. It is nil if there is nothing to set or to reset, because
// a node of the previous release refuses the field.
func carrierSIP(t task, path string, sip *v1.CarrierSIP, caFile string) (*v1.CarrierSIP, error) {
	if sip == nil {
		sip = &v1.CarrierSIP{}
	}
	if caFile != "" {
		text, err := readFile(caFile)
		if err != nil {
			return nil, fmt.Errorf("--tls-ca-file: %w", err)
		}
		if len(text) == 0 {
			return nil, fmt.Errorf("--tls-ca-file %s is empty; name a file with certificates in PEM", caFile)
		}
		sip.TLSCA = string(text)
	}
	if !reflect.ValueOf(*sip).IsZero() {
		return sip, nil
	}
	old, err := client.Get[v1.Carrier](t, t.node, path, nil)
	if client.IsNotFound(err) || err == nil && reflect.ValueOf(old.SIP).IsZero() {
		return nil, nil
	}
	return sip, err
}

func editCarrier(c *connection, one resource[v1.Carrier]) *cobra.Command {
	var in v1.CarrierEdit
	cmd := &cobra.Command{Use: "edit CARRIER", Short: "Rename or disable a carrier, given by id or name", Args: cobra.ExactArgs(1),
		RunE: c.run(func(t task) error { return one.change(t, http.MethodPatch, in) })}
	editFlags(cmd, fields.Carriers, &in)
	cmd.MarkFlagsOneRequired("name", "off")
	return cmd
}

func testCall(c *connection) *cobra.Command {
	var in v1.NewTestCall
	cmd := &cobra.Command{Use: "test NUMBER", Short: "Make a test call to a number", Args: cobra.ExactArgs(1),
		Long:    "Calls a number, announces that this is a test, and hangs up.",
		Example: `  conclave carriers test "+49 89 123456" --carrier "Example Telecom"`,
		RunE: c.run(func(t task) error {
			in.Number = t.args[0]
			var v v1.TestCall
			if err := client.Send(t, t.node, http.MethodPost, "/test-calls", in, &v); err != nil {
				return err
			}
			return showTestCall(t.printer, v)
		})}
	cmd.Flags().StringVar(&in.Carrier, "carrier", "", "`CARRIER` to use; default: chosen by the routes")
	cmd.Flags().StringVar(&in.From, "from", "", "`NUMBER` to present as caller ID; default: none")
	return cmd
}

func showTestCall(out printer, v v1.TestCall) error {
	if out.json {
		return out.encode(v)
	}
	for _, a := range v.Attempts {
		line := fmt.Sprintf("%s: %s after %s", a.Carrier, a.Outcome, a.EndedAt.Sub(a.BeganAt).Round(time.Millisecond))
		if !a.RangAt.IsZero() {
			line += fmt.Sprintf(", rang after %s", a.RangAt.Sub(a.BeganAt).Round(time.Millisecond))
		}
		switch {
		case a.SIPStatus == 0 && a.Reason != "":
			line += fmt.Sprintf(" (%s)", a.Reason)
		case a.SIPStatus != 0 && (a.Outcome != v1.CallAnswered || a.Reason != ""):
			line += fmt.Sprintf(" (%s)", strings.TrimSpace(fmt.Sprintf("%d %s", a.SIPStatus, a.Reason)))
		}
		fmt.Fprintln(out.w, plain(line))
	}
	switch {
	case v.Outcome != v1.CallAnswered:
	case v.Received == 0:
		fmt.Fprintf(out.w, "No audio came back (%s, %d packets sent): check the firewall, and the media address that this node advertises.\n",
			v.Codec, v.Sent)
	default:
		fmt.Fprintf(out.w, "Audio went both ways: %s, %d packets received, %d sent.\n", v.Codec, v.Received, v.Sent)
	}
	fmt.Fprintf(out.w, "conclave calls show %s has the details.\n", v.CallID)
	return nil
}

func routesCommand() *cobra.Command {
	return group("routes", "Manage the routes of outbound calls",
		`Among the routes that match a number, the one with the longest prefix is tried first. Ties are
broken by priority, then by the carriers' prices (least-cost routing), then by weight.`,
		func(c *connection) []*cobra.Command {
			list := listCommand(c, "List routes", "/routes", nil,
				"ID PREFIX CARRIER PRIORITY WEIGHT WHEN ZONE KIND COUNTRY PIDF-LO LOCATION-IDS",
				func(v v1.Route) []any {
					return []any{v.ID, v.Prefix, v.Carrier, v.Priority, v.Weight, v.When, v.Zone, v.Kind, v.Country, v.PIDFLO, v.LocationIDs}
				})
			one := resource[v1.Route]{group: "routes", one: "route"}
			return []*cobra.Command{list, showRoute(c), addRoute(c), one.removePermanently(c, "")}
		})
}

func showRoute(c *connection) *cobra.Command {
	var account, user string
	cmd := &cobra.Command{Use: "show NUMBER", Short: "Show where a call would go now, and by which carriers", Args: cobra.ExactArgs(1),
		Example: `  conclave routes show "+49 30 1234567"
  conclave routes show 0301234567 --user bob`,
		RunE: c.run(func(t task) error {
			plan, err := client.Get[v1.Destination](t, t.node, client.Path("dial-plan", t.args[0]), url.Values{"account": {account}, "user": {user}})
			switch asked := account+user != ""; {
			case asked && err != nil:
				return err
			case asked, plan.Kind == "own-number" && !t.json:
				return t.one(plan)
			}
			// A node of an earlier release has no dial plan, and this request reports any other error.
			return table(t.printer, client.List[v1.Way](t, t.node, client.Path("ways", t.args[0]), nil), "CARRIER PREFIX PRIORITY PER-MINUTE",
				func(v v1.Way) []any {
					price := ""
					if v.PerMinute != nil {
						price = v.PerMinute.String()
					}
					return []any{v.Carrier, v.Prefix, v.Priority, price}
				})
		})}
	cmd.Flags().StringVar(&account, "account", "", "explain the call of this `ACCOUNT`, with its limits")
	cmd.Flags().StringVar(&user, "user", "", "explain the call that this SIP `USER` dials")
	return cmd
}

func addRoute(c *connection) *cobra.Command {
	var in v1.NewRoute
	cmd := &cobra.Command{Use: "add CARRIER", Short: "Add a route to a carrier, given by id or name", Args: cobra.ExactArgs(1),
		Example: `  conclave routes add "Example Telecom"
  conclave routes add Gateway --number +49 --priority 1 --when "mon-fri 08:00-18:00" --zone Europe/Berlin
  conclave routes add Gateway --kind emergency --pidf-lo
  conclave routes add Gateway --kind short --number 116117`,
		RunE: c.run(func(t task) error {
			in.Carrier = t.args[0]
			return sendAndPrint[v1.Route](t, http.MethodPost, "/routes", in)
		})}
	return addFlags(cmd, fields.Routes, &in)
}

func carrierUsage(c *connection) *cobra.Command {
	var when period
	cmd := &cobra.Command{Use: "usage", Short: "Show the revenue and cost of each carrier's calls", Args: cobra.NoArgs,
		Example: "  conclave carriers usage --from 2026-12-01 --to 2027-01-01",
		RunE: c.run(func(t task) error {
			q := newQuery()
			if err := when.add(q); err != nil {
				return err
			}
			return table(t.printer, client.List[v1.CarrierUsage](t, t.node, "/carrier-usage", q.Values), "CARRIER CALLS MINUTES CHARGED CURRENCY COST COST-CURRENCY MARGIN",
				func(u v1.CarrierUsage) []any {
					amount := func(a *money.Amount) any {
						if a == nil {
							return ""
						}
						return *a
					}
					return []any{u.Carrier, u.Calls, (u.DurationSeconds + 59) / 60, u.Charged, u.Currency, amount(u.Cost), u.CostCurrency, amount(u.Margin)}
				})
		})}
	when.flags(cmd)
	return cmd
}
