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
	"github.com/conclave-voice/conclave/api/fields"
	"github.com/conclave-voice/conclave/api/v1"
	"github.com/conclave-voice/conclave/jambonz/script"
)

func applicationsCommand() *cobra.Command {
	return group("applications", "Manage the applications and scripts that answer calls",
		`An application controls a call, as in an IVR. It is a customer's server at a URL that speaks the jambonz
protocol, or a script. "conclave numbers add NUMBER --application NAME" routes a number to it.
See docs/integrator/applications.md.`,
		func(c *connection) []*cobra.Command {
			list := listCommand(c, "List applications", "/applications", longPages(), "ID NAME ACCOUNT PROGRAM PHONES",
				func(v v1.Application) []any {
					return []any{v.ID, v.Name, v.AccountID, cmp.Or(v.URL, "script"), v.Phones}
				})
			one := resource[v1.Application]{group: "applications", one: "application"}
			return []*cobra.Command{list, showApplication(c), addApplication(c), editApplication(c), exampleScript(), checkScript(c),
				one.removePermanently(c, "It cannot be removed while an access number leads to it. Active calls are not affected.")}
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
	cmd.Flags().BoolVar(&text, "script", false, "print only its script")
	return cmd
}

// applicationFlags are the flags of add and edit that give the script and its variables.
type applicationFlags struct {
	file, example string
	variables     []string
}

func (a *applicationFlags) add(cmd *cobra.Command) {
	f := cmd.Flags()
	f.StringVar(&a.file, "script", "", "`FILE` with verbs; together with --url, the fallback when the application fails")
	f.StringVar(&a.example, "example", "",
		"`NAME` of a built-in script, instead of a file: "+strings.Join(slices.Sorted(maps.Keys(script.Examples())), ", "))
	f.StringArrayVar(&a.variables, "set", nil, "`NAME=VALUE` of a variable; may be repeated")
	cmd.MarkFlagsMutuallyExclusive("script", "example")
}

func (a *applicationFlags) copyTo(t task, e *v1.ApplicationEdit) (err error) {
	e.Variables = map[string]string{}
	for _, pair := range a.variables {
		name, value, found := strings.Cut(pair, "=")
		if !found {
			return fmt.Errorf("--set %q: write NAME=VALUE", pair)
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
		return nil
	}
	e.Script = &text
	return err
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
		return "", fmt.Errorf("--script %s: it is not text; save it as UTF-8", file)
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
	cmd := &cobra.Command{Use: "add NAME --account NAME", Short: "Add an application and print its secret, once", Args: cobra.ExactArgs(1),
		Example: `  conclave applications add Menu --account conf1234 --url wss://example.com/calls
  conclave applications add Mailbox --account conf1234 --example voice-mail --set user=alice`,
		RunE: c.run(func(t task) error {
			if err := flags.copyTo(t, &in.ApplicationEdit); err != nil {
				return err
			}
			in.Name = t.args[0]
			if in.URL == nil && in.Script == nil {
				return errors.New("give --url, --script or --example")
			}
			return sendApplication(t, http.MethodPost, "/applications", in)
		})}
	flags.add(cmd)
	addFlags(cmd, fields.Applications, &in)
	_ = cmd.MarkFlagRequired("account") // the flag is there
	return cmd
}

func editApplication(c *connection) *cobra.Command {
	var flags applicationFlags
	var edit v1.ApplicationEdit
	cmd := &cobra.Command{Use: "edit APPLICATION", Short: "Change an application",
		Args: cobra.ExactArgs(1), Long: "Changes only the properties whose flags are given. Active calls are not affected.",
		RunE: c.run(func(t task) error {
			if err := flags.copyTo(t, &edit); err != nil {
				return err
			}
			return sendApplication(t, http.MethodPatch, client.Path("applications", t.args[0]), edit)
		})}
	flags.add(cmd)
	return editFlags(cmd, fields.Applications, &edit)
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
	return &cobra.Command{Use: "example " + strings.Join(names, "|"), Short: "Print a built-in script, to read or to adapt",
		Args: cobra.ExactArgs(1), ValidArgs: names,
		Example: "  conclave applications example attendant > office.yaml",
		RunE: func(cmd *cobra.Command, args []string) error {
			text, err := example(args[0])
			fmt.Fprint(cmd.OutOrStdout(), text)
			return err
		}}
}
