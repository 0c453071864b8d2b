package cli

import (
	"bytes"
	"cmp"
	"errors"
	"fmt"
	"maps"
	"net/http"
	"os"
	"slices"
	"strings"

	"github.com/spf13/cobra"
	"golang.org/x/text/encoding/charmap"
	"golang.org/x/text/encoding/unicode"
	"golang.org/x/text/transform"

	"github.com/conclave-voice/conclave/api/client"
	"github.com/conclave-voice/conclave/api/v1"
	"github.com/conclave-voice/conclave/callflow/script"
)

func applicationsCommand() *cobra.Command {
	return group("applications", "Have programs and scripts answer calls", `An application says what happens in a call: a program at a URL that speaks the protocol of jambonz,
or a script. "conclave numbers add NUMBER --application NAME" has a number lead to it.
docs/applications.md tells more.`,
		func(c *connection) []*cobra.Command {
			list := &cobra.Command{Use: "list", Short: "List applications", Args: cobra.NoArgs,
				RunE: c.run(func(t task) error {
					return table(t.printer, client.List[v1.Application](t, t.node, "/applications", longPages()), "ID NAME ACCOUNT PROGRAM PHONES",
						func(v v1.Application) []any {
							return []any{v.ID, v.Name, v.AccountID, cmp.Or(v.URL, "script"), v.Phones}
						})
				})}
			one := thing[v1.Application]{group: "applications", one: "application"}
			return []*cobra.Command{list, showApplication(c), addApplication(c), editApplication(c), exampleScript(),
				one.removeForGood(c, "It is not removed while an access number leads to it. Calls that go on are not touched.")}
		})
}

// printApplication prints one without its script, which is long.
func printApplication(t task, v v1.Application) error {
	if t.json {
		return t.one(v)
	}
	if v.Script != "" {
		v.Script = fmt.Sprintf("%d lines; conclave applications show --script prints them", strings.Count(v.Script, "\n"))
	}
	return t.one(v)
}

func showApplication(c *connection) *cobra.Command {
	text := false
	cmd := &cobra.Command{Use: "show APPLICATION", Short: "Show an application, given by id or name", Args: cobra.ExactArgs(1),
		RunE: c.run(func(t task) error {
			v, err := client.Get[v1.Application](t, t.node, client.Path("applications", t.args[0]), nil)
			if err != nil {
				return err
			}
			if !text {
				return printApplication(t, v)
			}
			for line := range strings.Lines(v.Script) {
				fmt.Fprintln(t.w, plain(strings.TrimRight(line, "\r\n")))
			}
			return nil
		})}
	cmd.Flags().BoolVar(&text, "script", false, "print its script, and nothing else")
	return cmd
}

// applicationFlags are what add and edit share.
type applicationFlags struct {
	url, fallback, status, file, example, site string
	variables, trusted                         []string
	phones, referNumbers                       bool
}

func (a *applicationFlags) add(cmd *cobra.Command) {
	f := cmd.Flags()
	f.StringVar(&a.url, "url", "", "`URL` of the program: https:// or wss://")
	f.StringVar(&a.fallback, "fallback-url", "", "`URL` that is asked when the program fails")
	f.StringVar(&a.status, "status-url", "", "`URL` that is told how calls go, and of the program's mistakes")
	f.StringVar(&a.file, "script", "", "`FILE` with verbs; beside --url they are used when the program fails")
	f.StringVar(&a.example, "example", "", "`NAME` of a ready script, in the place of a file: "+strings.Join(slices.Sorted(maps.Keys(script.Examples())), ", "))
	f.StringArrayVar(&a.variables, "set", nil, "`NAME=VALUE` of a variable; may be repeated")
	f.BoolVar(&a.phones, "phones", false, "it takes what the account's SIP users dial, if that is no access number and no colleague")
	f.StringSliceVar(&a.trusted, "trust", nil, "`NETWORKS` and names of SIP hosts that it may call")
	f.BoolVar(&a.referNumbers, "refer-numbers", false, "sip:refer may name telephone numbers; the account pays one minute for each")
	f.StringVar(&a.site, "home-site", "", "`SITE` of its conferences")
	cmd.MarkFlagsMutuallyExclusive("script", "example")
}

func (a *applicationFlags) edit(t task) (e v1.ApplicationEdit, err error) {
	e = v1.ApplicationEdit{URL: given(t, "url", &a.url), FallbackURL: given(t, "fallback-url", &a.fallback), StatusURL: given(t, "status-url", &a.status),
		Phones: given(t, "phones", &a.phones), Trusted: given(t, "trust", &a.trusted), HomeSite: given(t, "home-site", &a.site), Variables: map[string]string{}}
	e.ReferNumbers = given(t, "refer-numbers", &a.referNumbers)
	for _, pair := range a.variables {
		name, value, found := strings.Cut(pair, "=")
		if !found {
			return e, fmt.Errorf("--set %q: write NAME=VALUE", pair)
		}
		e.Variables[strings.TrimSpace(name)] = value
	}
	text := ""
	switch {
	case a.example != "":
		text, err = example(a.example)
	case a.file != "":
		text, err = readScript(a.file)
	case !t.cmd.Flags().Changed("script"):
		return e, nil
	}
	e.Script = &text
	return e, err
}

// readScript reads a file as editors save it: in UTF-8, in UTF-16 with its mark, or else in Windows-1252.
func readScript(file string) (string, error) {
	saved, err := os.ReadFile(file)
	if err != nil {
		return "", fmt.Errorf("--script: %w", err)
	}
	otherwise := unicode.UTF8.NewDecoder()
	if !bytes.Equal(bytes.ToValidUTF8(saved, nil), saved) {
		otherwise = charmap.Windows1252.NewDecoder()
	}
	text, _, err := transform.Bytes(unicode.BOMOverride(otherwise), saved)
	if err != nil || bytes.ContainsRune(text, 0) {
		return "", fmt.Errorf("--script %s: it is no text; save it as UTF-8", file)
	}
	return string(text), nil
}

func example(name string) (string, error) {
	all := script.Examples()
	if all[name] == "" {
		return "", fmt.Errorf("there is no example %q; there are %s", name, strings.Join(slices.Sorted(maps.Keys(all)), ", "))
	}
	return all[name], nil
}

func addApplication(c *connection) *cobra.Command {
	var flags applicationFlags
	var in v1.NewApplication
	cmd := &cobra.Command{Use: "add NAME --account NAME", Short: "Add an application and tell its secret, once", Args: cobra.ExactArgs(1),
		Example: `  conclave applications add Menu --account conf1234 --url wss://example.com/calls
  conclave applications add Mailbox --account conf1234 --example voice-mail --set user=alice`,
		RunE: c.run(func(t task) (err error) {
			if in.ApplicationEdit, err = flags.edit(t); err != nil {
				return err
			}
			if in.Name = t.args[0]; in.URL == nil && in.Script == nil {
				return errors.New("give --url, --script or --example")
			}
			return sendApplication(t, http.MethodPost, "/applications", in)
		})}
	flags.add(cmd)
	cmd.Flags().StringVar(&in.Account, "account", "", "who pays for its calls: name or id")
	_ = cmd.MarkFlagRequired("account") // the flag is there
	return cmd
}

func editApplication(c *connection) *cobra.Command {
	var flags applicationFlags
	renew := false
	cmd := &cobra.Command{Use: "edit APPLICATION", Short: "Change an application", Args: cobra.ExactArgs(1), Long: "Changes what flags are given for. Calls that go on are not touched.",
		RunE: c.run(func(t task) error {
			edit, err := flags.edit(t)
			if edit.NewSecret = renew; err != nil {
				return err
			}
			return sendApplication(t, http.MethodPatch, client.Path("applications", t.args[0]), edit)
		})}
	flags.add(cmd)
	cmd.Flags().BoolVar(&renew, "new-secret", false, "sign its requests by another secret, and tell that")
	return cmd
}

func sendApplication(t task, method, path string, body any) error {
	var v v1.Application
	if err := client.Send(t, t.node, method, path, body, &v); err != nil {
		return err
	}
	return printApplication(t, v)
}

func exampleScript() *cobra.Command {
	names := slices.Sorted(maps.Keys(script.Examples()))
	return &cobra.Command{Use: "example " + strings.Join(names, "|"), Short: "Print a ready script, to read or to change", Args: cobra.ExactArgs(1), ValidArgs: names,
		Example: "  conclave applications example attendant > office.yaml",
		RunE: func(cmd *cobra.Command, args []string) error {
			text, err := example(args[0])
			fmt.Fprint(cmd.OutOrStdout(), text)
			return err
		}}
}
