package cli

import (
	"fmt"
	"net/http"
	"net/url"

	"github.com/spf13/cobra"

	"github.com/conclave-voice/conclave/api/client"
	"github.com/conclave-voice/conclave/api/v1"
)

func captionsCommand(c *connection) *cobra.Command {
	var in v1.NewCaptions
	cmd := &cobra.Command{Use: "captions CONFERENCE on|off", Short: "Start or stop live captions", Args: cobra.ExactArgs(2),
		Long: "Starts or stops the captions of an active conference. They are announced like a recording.\n" +
			"Follow them with: conclave events --type caption",
		Example: "  conclave conferences captions \"Demo room\" on --language de",
		RunE: c.run(func(t task) error {
			switch t.args[1] {
			case "on":
				return t.commandConference(http.MethodPost, "/captions", in, "the captions of %s are on")
			case "off":
				return t.commandConference(http.MethodDelete, "/captions", nil, "the captions of %s are off")
			}
			return fmt.Errorf("cannot switch the captions to %q: give on or off", t.args[1])
		})}
	cmd.Flags().StringVar(&in.Language, "language", "", "spoken `LANGUAGE`, such as en or de-CH; default: that of the room's prompts")
	return cmd
}

func transcriptsCommand() *cobra.Command {
	return group("transcripts", "List, search, download and remove transcripts",
		`A transcript is the stored text of a conference's captions. Start those with
conclave conferences captions.`,
		func(c *connection) []*cobra.Command {
			return []*cobra.Command{listTranscripts(c), downloadTranscript(c), removeTranscript(c)}
		})
}

func listTranscripts(c *connection) *cobra.Command {
	var room, search string
	var limit int
	cmd := &cobra.Command{Use: "list", Short: "List transcripts", Args: cobra.NoArgs,
		RunE: c.run(func(t task) error {
			q := newQuery()
			q.add("search", search)
			if err := q.addRoom(t, room); err != nil {
				return err
			}
			return table(t.printer, limited[v1.Transcript](t, "/transcripts", q, limit), "ID ROOM STARTED ENDED LANGUAGE BY",
				func(v v1.Transcript) []any {
					return []any{v.ID, v.RoomName, v.StartedAt, v.EndedAt, v.Language, v.StartedBy}
				})
		})}
	cmd.Flags().StringVar(&room, "room", "", "only transcripts of this `ROOM`: id or name")
	cmd.Flags().StringVar(&search, "search", "", "only transcripts with this `TEXT` in a line, a speaker's name or the room's name")
	cmd.Flags().IntVar(&limit, "limit", 0, "maximum number to list; 0: all")
	return cmd
}

func downloadTranscript(c *connection) *cobra.Command {
	var format string
	cmd := &cobra.Command{Use: "download TRANSCRIPT", Short: "Write a transcript to standard output", Args: cobra.ExactArgs(1),
		RunE: c.run(func(t task) error {
			return t.node.Stream(t, client.Path("transcripts", t.args[0], "file"), url.Values{"format": {format}}, t.w)
		})}
	cmd.Flags().StringVar(&format, "format", "txt", "txt, or vtt for WebVTT")
	return cmd
}

func removeTranscript(c *connection) *cobra.Command {
	return &cobra.Command{Use: "remove TRANSCRIPT", Short: "Remove a transcript", Args: cobra.ExactArgs(1),
		RunE: c.run(func(t task) error {
			return t.sendAndReport(http.MethodDelete, client.Path("transcripts", t.args[0]), nil, "removed the transcript %s", t.args[0])
		})}
}
