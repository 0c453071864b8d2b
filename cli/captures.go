package cli

import (
	"cmp"
	"context"
	"fmt"
	"io"
	"net/http"
	"os"
	"os/signal"
	"strings"
	"syscall"
	"time"

	"github.com/spf13/cobra"

	"github.com/conclave-voice/conclave/api/client"
	"github.com/conclave-voice/conclave/api/v1"
	"github.com/conclave-voice/conclave/internal/pacing"
)

func capturesCommand() *cobra.Command {
	return group("captures", "Capture SIP at all nodes, for Wireshark and sngrep",
		"A capture has the SIP of a user, a number, a carrier or an address, with TLS in the clear and secrets masked.\n"+
			"The nodes keep it in memory for 24 hours. Only for operators.",
		func(c *connection) []*cobra.Command {
			list := listCommand(c, "List captures", "/captures", nil, "ID TARGET STATE START END MESSAGES WARNINGS", func(v v1.Capture) []any {
				target := cmp.Or(v.User, v.Number, strings.TrimSpace(v.Carrier+" "+v.Address))
				return []any{v.ID, target, v.State, v.StartedAt, v.EndsAt, v.Messages, strings.Join(v.Warnings, "; ")}
			})
			stop := &cobra.Command{Use: "stop CAPTURE", Short: "Stop a capture, and keep its messages", Args: cobra.ExactArgs(1),
				RunE: c.run(func(t task) error {
					return sendAndPrint[v1.Capture](t, http.MethodPost, client.Path("captures", t.args[0], "stop"), nil)
				})}
			remove := resource[v1.Capture]{group: "captures", one: "capture"}.removePermanently(c, `CAPTURE is an id from "captures list".`)
			return []*cobra.Command{startCapture(c), list, stop, downloadCapture(c), remove}
		})
}

func startCapture(c *connection) *cobra.Command {
	var in v1.NewCapture
	var duration time.Duration
	var file string
	cmd := &cobra.Command{Use: "start", Short: "Start a capture", Args: cobra.NoArgs,
		Long:    "Starts a capture. With --file, it waits for the end or for Ctrl-C, and then writes the file.",
		Example: "  conclave captures start --user bob --file bob.pcapng\n  conclave captures start --number \"+49 89 123456\" --for 30m",
		RunE: c.run(func(t task) error {
			if duration < time.Second || duration > time.Hour {
				return fmt.Errorf("--for %s: write 1s to 1h, such as 10m", duration)
			}
			in.Seconds = int(duration.Seconds())
			if file == "" {
				return sendAndPrint[v1.Capture](t, http.MethodPost, "/captures", in)
			}
			return t.save(file, 0o600, func(w io.Writer) error { return captureTo(t, in, w) })
		})}
	cmd.Flags().StringVar(&in.User, "user", "", "`USERNAME` of a SIP user")
	cmd.Flags().StringVar(&in.Number, "number", "", "calling or called `NUMBER`, in any notation")
	cmd.Flags().StringVar(&in.Carrier, "carrier", "", "`NAME` of a carrier")
	cmd.Flags().StringVar(&in.Address, "address", "", "IP address or `NETWORK`, alone or in addition to --carrier")
	cmd.Flags().DurationVar(&duration, "for", 5*time.Minute, "`TIME` to capture, up to 1h")
	cmd.Flags().StringVar(&file, "file", "", "wait, and write the capture to this new `FILE`; -: standard output")
	cmd.MarkFlagsOneRequired("user", "number", "carrier", "address")
	return cmd
}

// captureTo runs a capture until its end or an interrupt, and writes it.
func captureTo(t task, in v1.NewCapture, w io.Writer) error {
	var capture v1.Capture
	if err := client.Send(t, t.node, http.MethodPost, "/captures", in, &capture); err != nil {
		return err
	}
	fmt.Fprintf(t.cmd.ErrOrStderr(), "Capture %s runs until %s. Ctrl-C ends it early.\n", capture.ID, clock(capture.EndsAt))
	t.warn(capture)
	err := awaitCapture(t, capture.ID)
	if t.Err() != nil {
		var stop context.CancelFunc
		t.Context, stop = signal.NotifyContext(context.WithoutCancel(t.Context), os.Interrupt, syscall.SIGTERM) // a second one aborts
		defer stop()
		err = client.Send(t, t.node, http.MethodPost, client.Path("captures", capture.ID, "stop"), nil, nil)
	}
	if err == nil {
		err = writeCapture(t, capture.ID, w)
	}
	if err != nil && !client.IsNotFound(err) {
		return fmt.Errorf("%w\n(get it from any node with: conclave captures download %s)", err, capture.ID)
	}
	return err
}

func awaitCapture(t task, id string) error {
	for pacing.Sleep(t, pacing.Real, time.Second) {
		if capture, err := client.Get[v1.Capture](t, t.node, client.Path("captures", id), nil); err != nil || capture.State != "running" {
			return err
		}
	}
	return t.Err()
}

func downloadCapture(c *connection) *cobra.Command {
	var file string
	cmd := &cobra.Command{Use: "download CAPTURE", Short: "Download a capture as pcapng, also while it runs", Args: cobra.ExactArgs(1),
		RunE: c.run(func(t task) error {
			return t.save(cmp.Or(file, t.args[0]+".pcapng"), 0o600, func(w io.Writer) error { return writeCapture(t, t.args[0], w) })
		})}
	cmd.Flags().StringVar(&file, "file", "", "new `FILE` to write; -: standard output (default: CAPTURE.pcapng)")
	return cmd
}

// writeCapture writes the file, and warns of what it lacks.
func writeCapture(t task, id string, w io.Writer) error {
	if err := t.node.Stream(t, client.Path("captures", id, "file"), nil, w); err != nil {
		return err
	}
	capture, err := client.Get[v1.Capture](t, t.node, client.Path("captures", id), nil)
	if err == nil && capture.Messages == 0 {
		capture.Warnings = append(capture.Warnings, "the capture has no messages")
	}
	t.warn(capture)
	return err
}
