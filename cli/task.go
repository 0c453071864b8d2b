package cli

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net/url"
	"os"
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

// listCommand is the command "list" without flags. It prints the Ts at a path as a table.
func listCommand[T any](c *connection, short, path string, q url.Values, columns string, row func(T) []any) *cobra.Command {
	return &cobra.Command{Use: "list", Short: short, Args: cobra.NoArgs,
		RunE: c.run(func(t task) error { return table(t.printer, client.List[T](t, t.node, path, q), columns, row) })}
}

// getAndPrint prints the T at a path.
func getAndPrint[T any](t task, path string) error {
	v, err := client.Get[T](t, t.node, path, nil)
	if err != nil {
		return err
	}
	return t.one(v)
}

// sendAndPrint sends a change, and prints the response, a T.
func sendAndPrint[T any](t task, method, path string, body any) error {
	var v T
	if err := client.Send(t, t.node, method, path, body, &v); err != nil {
		return err
	}
	return t.one(v)
}

// sendAndReport sends a change, and prints a message if it succeeds.
func (t task) sendAndReport(method, path string, body any, format string, args ...any) error {
	if err := client.Send(t, t.node, method, path, body, nil); err != nil {
		return err
	}
	t.done(format, args...)
	return nil
}

// download writes a response to a new file, or to standard output if name is "-".
func (t task) download(path, name string, perm os.FileMode) error {
	return t.save(name, perm, func(w io.Writer) error { return t.node.Stream(t, path, nil, w) })
}

// save is download for any source.
func (t task) save(name string, perm os.FileMode, write func(io.Writer) error) error {
	if name == "-" {
		return write(t.cmd.OutOrStdout())
	}
	f, err := os.OpenFile(name, os.O_WRONLY|os.O_CREATE|os.O_EXCL, perm)
	if err != nil {
		return err
	}
	if err = errors.Join(write(f), f.Close()); err != nil {
		return errors.Join(err, os.Remove(name))
	}
	t.done("%s", name)
	return nil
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

func (q query) addBool(name string, on bool) {
	if on {
		q.Set(name, "true")
	}
}

// addCustomer adds the id of a customer, unless idOrName is empty.
func (q query) addCustomer(t task, idOrName string) error {
	id, err := t.customer(idOrName)
	q.add("customer", id)
	return err
}

// addRoom adds the id of a room, unless idOrName is empty.
func (q query) addRoom(t task, idOrName string) error {
	if idOrName == "" {
		return nil
	}
	id, err := t.room(idOrName)
	q.add("room", id)
	return err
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
