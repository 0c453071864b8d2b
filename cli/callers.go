package cli

import (
	"bufio"
	"cmp"
	"fmt"
	"io"
	"net/http"
	"os"
	"strconv"
	"strings"

	"github.com/spf13/cobra"
	"golang.org/x/term"

	"github.com/conclave-voice/conclave/api/client"
	"github.com/conclave-voice/conclave/api/fields"
	"github.com/conclave-voice/conclave/api/v1"
	"github.com/conclave-voice/conclave/store"
)

func rulesCommand() *cobra.Command {
	return group("rules", "Manage the rules that authorize callers",
		`Call-handling rules are tried in order of position; the first whose fields all match the call
decides. If none matches, the call is refused.`,
		func(c *connection) []*cobra.Command {
			list := listCommand(c, "List call-handling rules", "/call-rules", nil, "ID POSITION SOURCE TRANSPORT CALLED ACTION",
				func(v v1.CallRule) []any {
					return []any{v.ID, v.Position, v.Source, v.Transport, v.Called, v.Action}
				})
			one := resource[v1.CallRule]{group: "call-rules", one: "rule", find: ruleAt}
			return []*cobra.Command{list, addRule(c), editRule(c, one), one.removePermanently(c, "The rule is given by its position or id.")}
		})
}

// ruleAt is the id of a rule that is given by its position.
func ruleAt(t task, name string) (string, error) {
	if isID(name) {
		return name, nil
	}
	return pick(client.List[v1.CallRule](t, t.node, "/call-rules", nil), "rule", name,
		func(r v1.CallRule) string { return r.ID }, func(r v1.CallRule) string { return strconv.Itoa(r.Position) })
}

func editRule(c *connection, one resource[v1.CallRule]) *cobra.Command {
	var edit v1.CallRuleEdit
	cmd := &cobra.Command{Use: "edit RULE", Short: "Change a call-handling rule, given by its position or id", Args: cobra.ExactArgs(1),
		Example: "  conclave rules edit 15 --source 198.51.100.0/24\n  conclave rules edit 15 --position 25",
		RunE:    c.run(func(t task) error { return one.change(t, http.MethodPatch, edit) })}
	return editFlags(cmd, fields.CallRules, &edit)
}

func addRule(c *connection) *cobra.Command {
	var in v1.NewCallRule
	cmd := &cobra.Command{Use: "add trust|digest|refuse", Short: "Add a call-handling rule", Args: cobra.ExactArgs(1),
		Long:    "Adds a rule. trust authorizes by remote address, digest by user name and password.",
		Example: "  conclave rules add trust --position 15 --source 192.0.2.0/24\n  conclave rules add refuse --position 5 --called '1900*'",
		RunE: c.run(func(t task) error {
			in.Action = t.args[0]
			return sendAndPrint[v1.CallRule](t, http.MethodPost, "/call-rules", in)
		})}
	addFlags(cmd, fields.CallRules, &in)
	_ = cmd.MarkFlagRequired("position") // the flag is there
	return cmd
}

func usersCommand() *cobra.Command {
	return group("users", "Manage SIP users", "A SIP user authenticates with a name and password when a call-handling rule requires "+
		"it. Its phones can register and be called.",
		func(c *connection) []*cobra.Command {
			one := resource[v1.SIPUser]{group: "sip-users", one: "SIP user", realms: true}
			return append(spreadsheets(c, "users", "sip-users", "SIP users", "  username,account,password\n  alice,acme-1,correct horse"),
				userForwarding(c), userSpeedDials(c), addSIPUser(c), resetSIPPassword(c),
				listUsers(c), showUser(c, one), userRegistrations(c), userCalls(c, one), putUser(c), editUser(c, one),
				one.removePermanently(c, "Its phones no longer receive calls, "+
					"and its settings and messages are deleted. Active calls are not affected."))
		})
}

func listUsers(c *connection) *cobra.Command {
	var customer string
	cmd := &cobra.Command{Use: "list", Short: "List SIP users, and where their phones are registered", Args: cobra.NoArgs,
		RunE: c.run(func(t task) error {
			id, err := t.customer(customer)
			if err != nil {
				return err
			}
			q := newQuery()
			q.add("customer", id)
			return table(t.printer, limited[v1.SIPUser](t, "/sip-users", q, 0),
				"USERNAME REALM ACCOUNT PHONES CALLS-OUT NUMBER NAME EXTENSION FORWARDING",
				func(v v1.SIPUser) []any {
					return []any{v.Username, phoneRealm(v), cmp.Or(v.AccountName, v.AccountID), phonesOf(v), v.CallsOut, v.Number, v.Name,
						v.Extension, forwardingOf(v)}
				})
		})}
	cmd.Flags().StringVar(&customer, "customer", "", "only SIP users of this `CUSTOMER`: id or name")
	return cmd
}

// phoneRealm returns the realm that a user's phones need. In a SIP domain, the API's realm is only a part of the user's key.
func phoneRealm(v v1.SIPUser) string {
	return store.SIPUser{Username: v.Username, Realm: v.Realm}.DigestRealm()
}

// phonesOf lists the locations of a user's phones in one line.
func phonesOf(v v1.SIPUser) string {
	var list []string
	for _, p := range v.Phones {
		text := fmt.Sprintf("%s %s at %s", p.Transport, p.Source, p.Node.Node)
		if p.Push != "" {
			text += " (push by " + p.Push + ")"
		}
		list = append(list, text)
	}
	if v.PBXAddress != "" {
		list = append(list, "PBX at "+v.PBXAddress)
	}
	return strings.Join(list, ", ")
}

// forwardingOf lists a user's forwardings in one line.
func forwardingOf(v v1.SIPUser) string {
	var list []string
	if f := v.Forwarding; f != nil {
		for _, to := range [][2]string{{"always", f.Always}, {"busy", f.Busy}, {"no answer", f.NoAnswer}, {"unregistered", f.Unregistered}} {
			if to[1] != "" {
				list = append(list, to[0]+": "+to[1])
			}
		}
	}
	return strings.Join(list, ", ")
}

func userCalls(c *connection, one resource[v1.SIPUser]) *cobra.Command {
	var limit int
	cmd := &cobra.Command{Use: "calls USERNAME", Short: "List the calls from and to a SIP user, the newest first", Args: cobra.ExactArgs(1),
		Long: "A call to an access number counts as the user's if the phone gave the user's name as the caller.",
		RunE: one.run(c, func(t task, path string) error {
			user, err := client.Get[v1.SIPUser](t, t.node, path, nil)
			if err != nil {
				return err
			}
			q := newQuery()
			q.add("newest", "true")
			name, _, inDomain := strings.Cut(user.Username, "@")
			if inDomain { // other customers have that name too
				q.add("user", user.Username)
			} else {
				q.add("number", name)
			}
			return callTable(t, func(yield func(v1.Call, error) bool) {
				n := 0
				for call, err := range limited[v1.Call](t, "/calls", q, 0) { // which has those of longer names too
					if err == nil && (call.From != name && call.To != name || call.SIPStatus == http.StatusUnauthorized) {
						continue
					}
					n++
					if !yield(call, err) || n == limit {
						return
					}
				}
			})
		})}
	cmd.Flags().IntVar(&limit, "limit", 50, "maximum number to list; 0: all")
	return cmd
}

const passwordHashUsage = "prompt for the MD5 of USER:REALM:PASSWORD instead of the password; USER:REALM:HASH has both checked"

func putUser(c *connection) *cobra.Command {
	var in v1.PutSIPUser
	var hashed bool
	cmd := &cobra.Command{Use: "set USERNAME", Short: "Add a SIP user, or change its password or account", Args: cobra.ExactArgs(1),
		Long: "Prompts for the password, or reads it from standard input. Only hashes of it are stored.\n" +
			"A new user may dial outside numbers, unless --calls-out=false is given.\n" +
			"An existing user keeps the settings whose flags are not given.",
		Example: `  conclave users set bob --account conf1234 --name "Bob Miller"`,
		RunE: c.run(func(t task) (err error) {
			secret, name := &in.Password, "password"
			if hashed {
				secret, name = &in.PasswordHash, "password hash"
			}
			if *secret, err = readSecret(t.cmd.InOrStdin(), t.cmd.ErrOrStderr(), name); err != nil {
				return err
			}
			return sendAndPrint[v1.SIPUser](t, http.MethodPut, client.Path("sip-users", t.args[0]), in)
		})}
	cmd.Flags().BoolVar(&hashed, "password-hash", false, passwordHashUsage)
	addFlags(cmd, fields.SIPUsers, &in)
	_ = cmd.MarkFlagRequired("account") // the flag is there
	return cmd
}

func editUser(c *connection, one resource[v1.SIPUser]) *cobra.Command {
	var edit v1.SIPUserEdit
	var newPassword, hashed bool
	cmd := &cobra.Command{Use: "edit USERNAME", Short: "Change a SIP user", Args: cobra.ExactArgs(1),
		Long:    "Changes only the properties whose flags are given. A new username requires the password, as in users set.",
		Example: `  conclave users edit bob --calls-out --number "+49 89 123452"`,
		RunE: one.run(c, func(t task, path string) error {
			if hashed {
				text, err := readSecret(t.cmd.InOrStdin(), t.cmd.ErrOrStderr(), "password hash")
				if err != nil {
					return err
				}
				edit.PasswordHash = &text
			} else if newPassword || edit.Username != nil {
				text, err := password(t.cmd.InOrStdin(), t.cmd.ErrOrStderr())
				if err != nil {
					return err
				}
				edit.Password = &text
			}
			return sendAndPrint[v1.SIPUser](t, http.MethodPatch, path, edit)
		})}
	cmd.Flags().BoolVar(&newPassword, "password", false, "prompt for a new password")
	cmd.Flags().BoolVar(&hashed, "password-hash", false, passwordHashUsage)
	cmd.MarkFlagsMutuallyExclusive("password", "password-hash")
	return editFlags(cmd, fields.SIPUsers, &edit)
}

// password reads a line, without echo at a terminal.
func password(in io.Reader, prompt io.Writer) (string, error) {
	return readSecret(in, prompt, "password")
}

func readSecret(in io.Reader, prompt io.Writer, name string) (string, error) {
	if f, ok := in.(*os.File); ok && term.IsTerminal(int(f.Fd())) {
		fmt.Fprint(prompt, strings.ToUpper(name[:1])+name[1:]+": ")
		text, err := term.ReadPassword(int(f.Fd()))
		fmt.Fprintln(prompt)
		if err != nil {
			return "", fmt.Errorf("read the %s: %w", name, err)
		}
		return string(text), nil
	}
	line, err := bufio.NewReader(in).ReadString('\n')
	if err != nil && err != io.EOF {
		return "", fmt.Errorf("read the %s: %w", name, err)
	}
	return strings.TrimRight(line, "\r\n"), nil
}
