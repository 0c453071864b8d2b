package cli

import (
	"context"
	"fmt"
	"net/url"
	"time"

	"github.com/spf13/cobra"

	"github.com/conclave-voice/conclave/api/client"
)

// task is one run of a command.
type task struct {
	context.Context
	cmd  *cobra.Command
	args []string
	node *client.Client
	printer
}

// given returns a flag's value if it was set, and else nil, so that it is not sent.
func given[T any](t task, flag string, value *T) *T {
	if t.cmd.Flags().Changed(flag) {
		return value
	}
	return nil
}

// query collects the parameters of a request.
type query struct{ url.Values }

func newQuery() query { return query{url.Values{}} }

// add adds a parameter that is not empty.
func (q query) add(name, value string) {
	if value != "" {
		q.Set(name, value)
	}
}

// addTime adds a flag's time, in zone unless it specifies its own.
func (q query) addTime(name, flag, value, zone string) error {
	at, err := instant(flag, value, zone)
	if err == nil && !at.IsZero() {
		q.Set(name, at.Format(time.RFC3339Nano))
	}
	return err
}

// instant parses a flag's time, in zone (empty: UTC) unless it specifies its own. A date means midnight.
func instant(flag, value, zone string) (time.Time, error) {
	if value == "" {
		return time.Time{}, nil
	}
	in, err := location(zone)
	if err != nil {
		return time.Time{}, err
	}
	for _, layout := range []string{time.RFC3339, "2006-01-02T15:04:05", "2006-01-02 15:04:05", "2006-01-02 15:04", time.DateOnly} {
		if at, err := time.ParseInLocation(layout, value, in); err == nil {
			return at.UTC(), nil
		}
	}
	return time.Time{}, fmt.Errorf("--%s %q: write a time such as 2026-03-01T10:15:00Z, or a day such as 2026-03-01 (%s)", flag, value, in)
}

// location is the time zone of --zone; empty: UTC.
func location(zone string) (*time.Location, error) {
	in, err := time.LoadLocation(zone)
	if err != nil {
		err = fmt.Errorf("--zone %q: write the name of a time zone, such as Europe/Berlin", zone)
	}
	return in, err
}

// period holds the flags of a span of time.
type period struct{ from, to string }

func (p *period) flags(cmd *cobra.Command) {
	cmd.Flags().StringVar(&p.from, "from", "", "from this `TIME` on, such as 2026-03-01 or 2026-03-01T10:15:00Z (UTC)")
	cmd.Flags().StringVar(&p.to, "to", "", "up to this `TIME`, exclusive")
}

func (p *period) add(q query) error { return p.addIn(q, "") }

// addIn adds times that are local to a zone.
func (p *period) addIn(q query, zone string) error {
	if err := q.addTime("from", "from", p.from, zone); err != nil {
		return err
	}
	return q.addTime("to", "to", p.to, zone)
}
