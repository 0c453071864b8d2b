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

func promptsCommand() *cobra.Command {
	return group("prompts", "Manage voice prompts: languages and custom recordings",
		`Builds and checks the prompts of each language on this machine, and uploads a customer's own
recordings. See docs/operator/prompts.md.`,
		func(c *connection) []*cobra.Command {
			return []*cobra.Command{buildPrompts(), checkPrompts(), promptTexts(), uploadPrompt(c), listPrompts(c), playPrompt(c), removePrompt(c)}
		})
}

func uploadPrompt(c *connection) *cobra.Command {
	var customer, room, language string
	cmd := &cobra.Command{Use: "upload NAME FILE", Short: "Upload a customer's own prompt", Args: cobra.ExactArgs(2),
		Long: `Uploads a sound file: WAV, .au, MP3, G.711 or G.729. NAME is the prompt that it replaces (conclave prompts
texts lists them), or music for music on hold, or room-name. Ad-hoc conferences use custom-NAME and music-NAME.`,
		Example: `  conclave prompts upload welcome greeting.mp3 --customer Acme
  conclave prompts upload music waiting.wav --customer Acme
  conclave prompts upload room-name "sales meeting.wav" --room "Sales meeting"`,
		RunE: c.run(func(t task) error {
			file, err := os.Open(t.args[1])
			if err != nil {
				return err
			}
			defer file.Close()
			q := newQuery()
			q.add("name", t.args[0])
			q.add("file", filepath.Base(t.args[1]))
			q.add("customer", customer)
			q.add("room", room)
			q.add("language", language)
			var v v1.Prompt
			if err := t.node.Upload(t, "/prompts", q.Values, file, &v); err != nil {
				return err
			}
			return t.one(v)
		})}
	cmd.Flags().StringVar(&customer, "customer", "", "`CUSTOMER` whose callers hear it: id or name")
	cmd.Flags().StringVar(&room, "room", "", "with room-name: the `ROOM`, by id or name")
	cmd.Flags().StringVar(&language, "language", "", "only callers of this `LANGUAGE` hear it; default: all")
	return cmd
}

func listPrompts(c *connection) *cobra.Command {
	customer := ""
	cmd := &cobra.Command{Use: "list", Short: "List customers' uploaded prompts", Args: cobra.NoArgs,
		RunE: c.run(func(t task) error {
			q := query{longPages()}
			if err := q.addCustomer(t, customer); err != nil {
				return err
			}
			return table(t.printer, client.List[v1.Prompt](t, t.node, "/prompts", q.Values),
				"ID NAME ROOM LANGUAGE SECONDS CUSTOMER FILE UPLOADED",
				func(v v1.Prompt) []any {
					return []any{v.ID, v.Name, v.RoomName, v.Language, fmt.Sprintf("%.1f", v.LengthSeconds), v.CustomerName, v.File, v.CreatedAt}
				})
		})}
	cmd.Flags().StringVar(&customer, "customer", "", "only prompts of this `CUSTOMER`: id or name")
	return cmd
}

func playPrompt(c *connection) *cobra.Command {
	return &cobra.Command{Use: "download PROMPT [FILE]", Short: "Download a prompt as callers hear it, as a WAV file",
		Args:    cobra.RangeArgs(1, 2),
		Long:    "Writes the sound of a prompt, which is named by its id, to a new WAV file. \"-\" is standard output.",
		Example: "  conclave prompts download 0190f5c2-7a4e-7c31-8f0e-2f8f3c1d9a10 - | aplay",
		RunE: c.run(func(t task) error {
			name := append(t.args, t.args[0]+".wav")[1]
			return t.download(client.Path("prompts", t.args[0], "sound"), name, 0o644)
		})}
}

func removePrompt(c *connection) *cobra.Command {
	return &cobra.Command{Use: "remove PROMPT", Short: "Remove a customer's prompt, by its id", Args: cobra.ExactArgs(1),
		RunE: c.run(func(t task) error {
			return t.sendAndReport(http.MethodDelete, client.Path("prompts", t.args[0]), nil, "removed the prompt %s", t.args[0])
		})}
}
