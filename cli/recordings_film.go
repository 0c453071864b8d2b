package cli

import (
	"cmp"
	"fmt"
	"net/http"
	"path/filepath"
	"strings"
	"time"

	"github.com/jonboulle/clockwork"
	"github.com/spf13/cobra"

	"github.com/conclave-voice/conclave/api/client"
	"github.com/conclave-voice/conclave/api/v1"
	"github.com/conclave-voice/conclave/internal/pacing"
)

func downloadFilm(c *connection) *cobra.Command {
	var dir string
	cmd := &cobra.Command{Use: "film RECORDING", Short: "Download a recording as one file, with picture, sound and captions",
		Long: "Waits until a node has made the file with ffmpeg, and saves it as RECORDING.mp4.", Args: cobra.ExactArgs(1)}
	cmd.RunE = c.run(func(t task) error {
		path := client.Path("recordings", t.args[0], "film")
		film, err := awaitFilm(t, path, func(percent int) { cmd.PrintErrf("making the film: %d%%\n", percent) })
		if err != nil {
			return err
		}
		if film.MissingSegments > 0 {
			cmd.PrintErrf("warning: the film lacks %d of the segments until their nodes are back\n", film.MissingSegments)
		}
		return downloadNewFile(t, filepath.Join(dir, filepath.Base(t.args[0])+".mp4"), "the film", path+"/file", nil)
	})
	cmd.Flags().StringVar(&dir, "dir", ".", "`DIRECTORY` to write to")
	return cmd
}

func awaitFilm(t task, path string, progress func(percent int)) (v1.Film, error) {
	reported := -1
	for range pacing.Every(t, clockwork.NewRealClock(), time.Second) {
		film, err := client.Get[v1.Film](t, t.node, path, nil)
		if err == nil && film.State == "absent" {
			err = client.Send(t, t.node, http.MethodPost, path, nil, &film)
		}
		switch {
		case err != nil || film.State == "ready":
			return film, err
		case film.Detail != "":
			return film, fmt.Errorf("make the film: %s. For the separate tracks, run: conclave recordings download %s --video",
				film.Detail, t.args[0])
		case film.Percent != reported:
			reported = film.Percent
			progress(reported)
		}
	}
	return v1.Film{}, t.Err()
}

func makeRecordingLink(c *connection) *cobra.Command {
	var until string
	cmd := &cobra.Command{Use: "link RECORDING", Short: "Create a link by which anyone can watch a recording", Args: cobra.ExactArgs(1),
		Long: "The link needs no sign-in, and works until it expires or is revoked. It is shown only once.",
		RunE: c.run(func(t task) error {
			expiry, err := instant("until", until, "")
			if err != nil {
				return err
			}
			var link v1.RecordingLink
			err = client.Send(t, t.node, http.MethodPost, client.Path("recordings", t.args[0], "links"), v1.NewRecordingLink{Until: expiry}, &link)
			if err != nil {
				return err
			}
			link.URL = cmp.Or(link.URL, strings.TrimSuffix(c.api, "/")+link.Path)
			if t.json {
				return t.one(link)
			}
			t.done("%s", plain(link.URL))
			return nil
		})}
	cmd.Flags().StringVar(&until, "until", "", "`TIME` in UTC at which the link expires, within a year; default: in 7 days")
	return cmd
}

func listRecordingLinks(c *connection) *cobra.Command {
	return &cobra.Command{Use: "links RECORDING", Short: "List a recording's valid links", Args: cobra.ExactArgs(1),
		RunE: c.run(func(t task) error {
			links := client.List[v1.RecordingLink](t, t.node, client.Path("recordings", t.args[0], "links"), longPages())
			return table(t.printer, links, "ID CREATED UNTIL", func(l v1.RecordingLink) []any { return []any{l.ID, l.CreatedAt, l.Until} })
		})}
}

func revokeRecordingLink(c *connection) *cobra.Command {
	return &cobra.Command{Use: "revoke-link RECORDING ID", Short: "Revoke a link to a recording", Args: cobra.ExactArgs(2),
		Long: "conclave recordings links lists the ids.",
		RunE: c.run(func(t task) error {
			return t.sendAndReport(http.MethodDelete, client.Path("recordings", t.args[0], "links", t.args[1]), nil, "The link is revoked.")
		})}
}
