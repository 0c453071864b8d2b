package cli

import (
	"fmt"
	"net/http"
	"os"
	"path/filepath"

	"github.com/spf13/cobra"

	"github.com/conclave-voice/conclave/api/client"
	"github.com/conclave-voice/conclave/api/v1"
)

func voiceMailCommand() *cobra.Command {
	return group("voicemail", "Manage the mailboxes of SIP users",
		`Lists, downloads and deletes messages, and sets PINs and greetings. Every SIP user has a
mailbox. See docs/operator/voice-mail.md.`,
		func(c *connection) []*cobra.Command {
			return []*cobra.Command{
				listVoiceMail(c), showMailbox(c), downloadMessage(c), markMessage(c), setMailboxPIN(c), uploadGreeting(c), shareMailbox(c),
				removeFromMailbox(c, "remove USER MESSAGE", "Delete a message, with its audio at all nodes", "messages", 2),
				removeFromMailbox(c, "remove-pin USER", "Remove the PIN: only the user and its listeners then open the mailbox", "pin", 1),
				removeFromMailbox(c, "remove-greeting USER", "Remove the user's own greeting", "greeting", 1),
			}
		})
}

// mailboxPath returns a path within the mailbox of the first argument.
func (t task) mailboxPath(parts ...string) string {
	return client.Path(append([]string{"sip-users", t.args[0], "mailbox"}, parts...)...)
}

func listVoiceMail(c *connection) *cobra.Command {
	customer := ""
	cmd := &cobra.Command{Use: "list [USER]", Short: "List the mailboxes, or one user's messages", Args: cobra.MaximumNArgs(1),
		RunE: c.run(func(t task) error {
			if len(t.args) == 1 {
				messages := client.List[v1.VoiceMessage](t, t.node, t.mailboxPath("messages"), newQuery().Values)
				return table(t.printer, messages, "ID RECEIVED FROM NAME SECONDS HEARD TEXT", func(v v1.VoiceMessage) []any {
					return []any{v.ID, v.ReceivedAt, v.From, v.FromName, fmt.Sprintf("%.0f", v.LengthSeconds), v.Heard, v.Text}
				})
			}
			q := query{longPages()}
			if err := q.addCustomer(t, customer); err != nil {
				return err
			}
			return table(t.printer, client.List[v1.Mailbox](t, t.node, "/mailboxes", q.Values), "USER EXTENSION NEW HEARD PIN GREETING",
				func(v v1.Mailbox) []any {
					return []any{v.Username, v.Extension, v.New, v.Heard, v.HasPIN, v.GreetingSeconds > 0}
				})
		})}
	cmd.Flags().StringVar(&customer, "customer", "", "only the mailboxes of this `CUSTOMER`: id or name")
	return cmd
}

func showMailbox(c *connection) *cobra.Command {
	return &cobra.Command{Use: "show USER", Short: "Show a mailbox", Args: cobra.ExactArgs(1),
		RunE: c.run(func(t task) error {
			return getAndPrint[v1.Mailbox](t, t.mailboxPath())
		})}
}

func downloadMessage(c *connection) *cobra.Command {
	return &cobra.Command{Use: "download USER MESSAGE [FILE]", Short: "Download a message as a WAV file", Args: cobra.RangeArgs(2, 3),
		Long:    "Writes a message to a new file; \"-\" is standard output. MESSAGE is an id, or \"greeting\". The message stays new.",
		Example: "  conclave voicemail download bob 0190f5c2-7a4e-7c31-8f0e-2f8f3c1d9a10 - | aplay",
		RunE: c.run(func(t task) error {
			path, name := t.mailboxPath("messages", t.args[1], "audio"), append(t.args, t.args[1]+".wav")[2]
			if t.args[1] == "greeting" {
				path = t.mailboxPath("greeting")
			}
			return t.download(path, name, 0o600)
		})}
}

func markMessage(c *connection) *cobra.Command {
	return &cobra.Command{Use: "mark USER MESSAGE heard|new", Short: "Mark a message as heard or new", Args: cobra.ExactArgs(3),
		RunE: c.run(func(t task) error {
			if t.args[2] != "heard" && t.args[2] != "new" {
				return fmt.Errorf("%q: write heard or new", t.args[2])
			}
			edit := v1.VoiceMessageEdit{Heard: t.args[2] == "heard"}
			return sendAndPrint[v1.VoiceMessage](t, http.MethodPatch, t.mailboxPath("messages", t.args[1]), edit)
		})}
}

func setMailboxPIN(c *connection) *cobra.Command {
	return &cobra.Command{Use: "set-pin USER", Short: "Set a mailbox's PIN", Args: cobra.ExactArgs(1),
		Long:    "Reads a PIN of 4 to 10 digits from standard input. With it, the mailbox also opens from other phones.",
		Example: "  echo 4711 | conclave voicemail set-pin bob",
		RunE: c.run(func(t task) error {
			pin, err := readSecret(t.cmd.InOrStdin(), t.cmd.ErrOrStderr(), "PIN")
			if err != nil {
				return err
			}
			return sendAndPrint[v1.Mailbox](t, http.MethodPut, t.mailboxPath("pin"), v1.MailboxPIN{PIN: pin})
		})}
}

func shareMailbox(c *connection) *cobra.Command {
	var with []string
	cmd := &cobra.Command{Use: "share USER", Short: "Show or set the colleagues who listen to a mailbox", Args: cobra.ExactArgs(1),
		Long:    "The listeners' phones may have a lamp for the mailbox, and open it as its user does.",
		Example: "  conclave voicemail share bob --with alice,103\n  conclave voicemail share bob --with ''",
		RunE: c.run(func(t task) error {
			if given(t, "with", &with) == nil {
				return getAndPrint[v1.MailboxListeners](t, t.mailboxPath("listeners"))
			}
			return sendAndPrint[v1.MailboxListeners](t, http.MethodPut, t.mailboxPath("listeners"), v1.MailboxListeners{Listeners: with})
		})}
	cmd.Flags().StringSliceVar(&with, "with", nil, "all `LISTENERS`, by name or extension; empty ends the sharing")
	return cmd
}

func uploadGreeting(c *connection) *cobra.Command {
	return &cobra.Command{Use: "set-greeting USER FILE", Short: "Upload a greeting: WAV, .au, MP3 or G.711", Args: cobra.ExactArgs(2),
		RunE: c.run(func(t task) error {
			file, err := os.Open(t.args[1])
			if err != nil {
				return err
			}
			defer file.Close()
			q := newQuery()
			q.add("file", filepath.Base(t.args[1]))
			var v v1.Mailbox
			if err := t.node.Upload(t, t.mailboxPath("greeting"), q.Values, file, &v); err != nil {
				return err
			}
			return t.one(v)
		})}
}

func removeFromMailbox(c *connection, use, short, part string, args int) *cobra.Command {
	return &cobra.Command{Use: use, Short: short, Args: cobra.ExactArgs(args),
		RunE: c.run(func(t task) error {
			return t.sendAndReport(http.MethodDelete, t.mailboxPath(append([]string{part}, t.args[1:]...)...), nil,
				"removed from the mailbox of %s", t.args[0])
		})}
}
