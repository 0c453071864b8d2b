package cli

import (
	"errors"
	"fmt"
	"net/http"
	"net/url"
	"os"
	"path/filepath"
	"strings"

	"github.com/spf13/cobra"

	"github.com/conclave-voice/conclave/api/client"
	"github.com/conclave-voice/conclave/api/v1"
)

func recordingsCommand() *cobra.Command {
	return group("recordings", "Record conferences; list, download, share and remove recordings",
		`A recording covers one conference. It has numbered segments: a new one begins when the conference
moves to another node. A finished segment is copied to a second node, or uploaded to the bucket,
and can be downloaded through any node.`,
		func(c *connection) []*cobra.Command {
			return []*cobra.Command{listRecordings(c), showRecording(c), startRecording(c), stopRecording(c), downloadFilm(c),
				downloadRecording(c), makeRecordingLink(c), listRecordingLinks(c), revokeRecordingLink(c), removeRecording(c)}
		})
}

func listRecordings(c *connection) *cobra.Command {
	var room, conference string
	var limit int
	cmd := &cobra.Command{Use: "list", Short: "List recordings", Args: cobra.NoArgs,
		RunE: c.run(func(t task) error {
			q := newQuery()
			if err := q.addRoom(t, room); err != nil {
				return err
			}
			if conference != "" {
				id, err := t.conference(conference)
				if err != nil {
					return err
				}
				q.add("conference", id)
			}
			return table(t.printer, limited[v1.Recording](t, "/recordings", q, limit), "ID ROOM STARTED STOPPED FORMAT TRACKS BY REASON",
				func(r v1.Recording) []any {
					return []any{r.ID, r.RoomName, r.StartedAt, r.StoppedAt, r.Format, r.Tracks, r.StartedBy, r.Reason}
				})
		})}
	cmd.Flags().StringVar(&room, "room", "", "only recordings of this `ROOM`: id or name")
	cmd.Flags().StringVar(&conference, "conference", "", "only recordings of this `CONFERENCE`: its id or, while it is active, its "+
		"room's name")
	cmd.Flags().IntVar(&limit, "limit", 0, "maximum number to list; 0: all")
	return cmd
}

func showRecording(c *connection) *cobra.Command {
	return &cobra.Command{Use: "show RECORDING", Short: "Show a recording and its segments", Args: cobra.ExactArgs(1),
		RunE: c.run(func(t task) error {
			r, err := client.Get[v1.RecordingDetail](t, t.node, client.Path("recordings", t.args[0]), nil)
			if err != nil {
				return err
			}
			if t.json {
				return t.encode(r)
			}
			if err := t.one(r.Recording); err != nil {
				return err
			}
			fmt.Fprintf(t.w, "\nsegments (%d)\n", len(r.Segments))
			const columns = "NUMBER SITE NODE STARTED SECONDS OCTETS GAPS TRACKS REASON DETAIL COPIES"
			return table(t.printer, each(r.Segments), columns, func(s v1.RecordingSegment) []any {
				return []any{s.Number, s.Node.Site, s.Node.Node, s.StartedAt, s.LengthSeconds, s.Octets, s.Gaps, len(s.Tracks), s.Reason, s.Detail,
					copiesOf(s)}
			})
		})}
}

// copiesOf names the places that have a segment.
func copiesOf(s v1.RecordingSegment) string {
	var places []string
	for _, node := range s.Copies {
		places = append(places, node.Node)
	}
	if s.InBucket {
		places = append(places, "bucket")
	}
	return strings.Join(places, ",")
}

func startRecording(c *connection) *cobra.Command {
	var in v1.NewRecording
	tracks := false
	cmd := &cobra.Command{Use: "start CONFERENCE", Short: "Start recording a conference", Args: cobra.ExactArgs(1),
		Long:    "Starts recording an active conference. The participants hear an announcement, unless the room's\nsettings turn it off.",
		Example: "  conclave recordings start \"Demo room\" --tracks",
		RunE: c.run(func(t task) error {
			in.Tracks = given(t, "tracks", &tracks)
			return t.commandConference(http.MethodPost, "/recording", in, "%s is being recorded")
		})}
	cmd.Flags().StringVar(&in.Format, "format", "", "wav or ogg; default: the room's setting")
	cmd.Flags().BoolVar(&tracks, "tracks", false, "also record each participant in a separate file; default: the room's setting")
	return cmd
}

func stopRecording(c *connection) *cobra.Command {
	return &cobra.Command{Use: "stop CONFERENCE", Short: "Stop recording a conference", Args: cobra.ExactArgs(1),
		RunE: c.run(func(t task) error {
			return t.commandConference(http.MethodDelete, "/recording", nil, "%s is no longer being recorded")
		})}
}

func downloadRecording(c *connection) *cobra.Command {
	var dir string
	var tracks, video bool
	cmd := &cobra.Command{Use: "download RECORDING", Short: "Download the separate files of a recording", Args: cobra.ExactArgs(1),
		Long: "Downloads each segment into its own file, RECORDING-NUMBER.wav or .ogg; with --tracks, also\n" +
			"the participants' tracks. A second segment with the same number is RECORDING-NUMBER_2.\n" +
			"With --video, also each camera and screen, and RECORDING-NUMBER-videos.json with their offsets.",
		RunE: c.run(func(t task) error {
			r, err := client.Get[v1.RecordingDetail](t, t.node, client.Path("recordings", t.args[0]), nil)
			if err != nil {
				return err
			}
			times := map[int]int{}
			var failed []error // a segment that is not available must not withhold the others
			for _, s := range r.Segments {
				if !s.EndedAt.IsZero() && s.Octets == 0 && s.Detail == "" { // it has ended before its first frame, and has no file
					continue
				}
				name := filepath.Join(dir, fmt.Sprintf("%s-%03d", r.ID, s.Number))
				times[s.Number]++
				if times[s.Number] > 1 {
					name += fmt.Sprintf("_%d", times[s.Number])
				}
				whose := []string{""}
				if tracks {
					whose = append(whose, s.Tracks...)
				}
				for _, participant := range whose {
					if err := downloadAudio(t, name, r.Recording, s, participant); err != nil {
						failed = append(failed, err)
						break
					}
				}
				if video {
					failed = append(failed, downloadVideos(t, name, r.Recording, s))
				}
			}
			return errors.Join(failed...)
		})}
	cmd.Flags().StringVar(&dir, "dir", ".", "`DIRECTORY` to write to")
	cmd.Flags().BoolVar(&tracks, "tracks", false, "also download the participants' tracks")
	cmd.Flags().BoolVar(&video, "video", false, "also download the cameras and shared screens")
	return cmd
}

func downloadAudio(t task, name string, r v1.Recording, s v1.RecordingSegment, participant string) error {
	q := url.Values{}
	if participant != "" {
		q.Set("participant", participant)
		name += "-" + participant
	}
	return downloadSegmentFile(t, name+"."+r.Format, s, client.Path("recordings", r.ID, "segments", s.ID, "audio"), q)
}

func downloadVideos(t task, name string, r v1.Recording, s v1.RecordingSegment) error {
	list := client.Path("recordings", r.ID, "segments", s.ID, "videos")
	videos, err := client.Get[v1.RecordedVideos](t, t.node, list, nil)
	if err != nil {
		return fmt.Errorf("list the videos of segment %d: %w", s.Number, err)
	} else if len(videos.Items) == 0 {
		return nil
	}
	for _, v := range videos.Items {
		if err := downloadSegmentFile(t, name+"-"+filepath.Base(v.File), s, list+client.Path(v.File), nil); err != nil {
			return err
		}
	}
	return downloadSegmentFile(t, name+"-videos.json", s, list, nil)
}

func downloadSegmentFile(t task, name string, s v1.RecordingSegment, path string, q url.Values) error {
	return downloadNewFile(t, name, fmt.Sprint("segment ", s.Number), path, q)
}

// downloadNewFile writes one file, which must not exist yet. An incomplete one is removed.
func downloadNewFile(t task, name, what, path string, q url.Values) error {
	f, err := os.OpenFile(name, os.O_WRONLY|os.O_CREATE|os.O_EXCL, 0o600)
	if err != nil {
		return fmt.Errorf("download %s: %w; choose another place with --dir", what, err)
	}
	err = t.node.Stream(t, path, q, f)
	if err = errors.Join(err, f.Close()); err != nil {
		return errors.Join(fmt.Errorf("download %s: %w", what, err), os.Remove(name))
	}
	t.done("%s", name)
	return nil
}

func removeRecording(c *connection) *cobra.Command {
	return &cobra.Command{Use: "remove RECORDING", Short: "Remove a recording and its files", Args: cobra.ExactArgs(1),
		Long: "Removes a recording. It disappears at once; each node that has its files deletes them\n" +
			"within a minute, or when it is back.",
		RunE: c.run(func(t task) error {
			return t.sendAndReport(http.MethodDelete, client.Path("recordings", t.args[0]), nil, "removed the recording %s", t.args[0])
		})}
}
