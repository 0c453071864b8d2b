package cli

import (
	"bufio"
	"errors"
	"fmt"
	"net/http"
	"net/url"
	"os"
	"strings"

	"github.com/spf13/cobra"
	"golang.org/x/term"

	"github.com/conclave-voice/conclave/api/client"
	"github.com/conclave-voice/conclave/api/v1"
)

// resource is a kind of object with the common show, rename and remove commands.
type resource[T any] struct {
	group string // of commands, and its path in the API: customers
	one   string // customer
	// find resolves a name to an ID, where the API does not.
	find func(t task, name string) (string, error)
	// realms: the name may have a realm, as in alice@example.com.
	realms bool
}

func (k resource[T]) path(t task, name string, more ...string) (string, error) {
	id := name
	if k.find != nil {
		var err error
		if id, err = k.find(t, name); err != nil {
			return "", err
		}
	}
	if user, realm, found := strings.Cut(id, "@"); found && k.realms {
		return client.Path(k.group, user) + "?" + url.Values{"realm": {realm}}.Encode(), nil
	}
	return client.Path(append([]string{k.group, id}, more...)...), nil
}

// run is connection.run for a command whose first argument names the resource.
func (k resource[T]) run(c *connection, do func(t task, path string) error) func(*cobra.Command, []string) error {
	return c.runOn(func(t task, name string) (string, error) { return k.path(t, name) }, do)
}

func (k resource[T]) argument() string { return strings.ToUpper(strings.ReplaceAll(k.one, " ", "-")) }

func (k resource[T]) show(c *connection) *cobra.Command {
	return &cobra.Command{Use: "show " + k.argument(), Short: "Show " + article(k.one) + ", given by id or name", Args: cobra.ExactArgs(1),
		RunE: k.run(c, getAndPrint[T])}
}

// edit returns a command that renames a resource.
func (k resource[T]) edit(c *connection) *cobra.Command {
	var in v1.Rename
	cmd := &cobra.Command{Use: "edit " + k.argument(), Short: "Rename " + article(k.one) + ", given by id or name", Args: cobra.ExactArgs(1),
		RunE: c.run(func(t task) error {
			return k.change(t, http.MethodPatch, in)
		})}
	cmd.Flags().StringVar(&in.Name, "name", "", "new name")
	_ = cmd.MarkFlagRequired("name") // the flag is there
	return cmd
}

// remove makes a command whose removal restore undoes.
func (k resource[T]) remove(c *connection, long string) *cobra.Command {
	return &cobra.Command{Use: "remove " + k.argument(), Short: "Remove " + article(k.one) + ", given by id or name", Args: cobra.ExactArgs(1), Long: long,
		RunE: c.run(func(t task) error {
			if err := k.send(t, http.MethodDelete, nil); err != nil {
				return err
			}
			t.done("removed the %s %s; to undo it: conclave %s restore %q", k.one, t.args[0], k.group, t.args[0])
			return nil
		})}
}

func (k resource[T]) restore(c *connection) *cobra.Command {
	return &cobra.Command{Use: "restore " + k.argument(), Short: "Undo the removal of " + article(k.one) + ", given by id or name", Args: cobra.ExactArgs(1),
		RunE: c.run(func(t task) error { return k.change(t, http.MethodPost, nil, "restore") })}
}

// removePermanently makes a command whose removal cannot be undone.
func (k resource[T]) removePermanently(c *connection, long string) *cobra.Command {
	yes := false
	cmd := &cobra.Command{Use: "remove " + k.argument(), Short: "Remove " + article(k.one), Args: cobra.ExactArgs(1), Long: long,
		RunE: c.run(func(t task) error {
			if err := t.confirm(yes, fmt.Sprintf("Remove the %s %s? This cannot be undone.", k.one, t.args[0])); err != nil {
				return err
			}
			if err := k.send(t, http.MethodDelete, nil); err != nil {
				return err
			}
			t.done("removed the %s %s", k.one, t.args[0])
			return nil
		})}
	addYes(cmd, &yes)
	return cmd
}

// change sends a change to the object that the first argument names, and prints the result.
func (k resource[T]) change(t task, method string, body any, more ...string) error {
	path, err := k.path(t, t.args[0], more...)
	if err != nil {
		return err
	}
	return sendAndPrint[T](t, method, path, body)
}

func (k resource[T]) send(t task, method string, out any, more ...string) error {
	path, err := k.path(t, t.args[0], more...)
	if err != nil {
		return err
	}
	return client.Send(t, t.node, method, path, nil, out)
}

// pages returns the query that lists existing or removed objects with the largest page size.
func pages(removed bool) url.Values {
	q := longPages()
	if removed {
		q.Set("removed", "true")
	}
	return q
}

func addRemoved(cmd *cobra.Command, removed *bool) {
	cmd.Flags().BoolVar(removed, "removed", false, "list the removed ones, which can be restored")
}

func article(noun string) string {
	if strings.ContainsRune("aeiouAS", rune(noun[0])) && !strings.HasPrefix(noun, "u") { // an S of SIP, too
		return "an " + noun
	}
	return "a " + noun
}

func addYes(cmd *cobra.Command, yes *bool) {
	cmd.Flags().BoolVar(yes, "yes", false, "do not ask for confirmation (asked only on a terminal)")
}

// confirm asks for confirmation at a terminal, but not in scripts.
func (t task) confirm(yes bool, question string) error {
	in, ok := t.cmd.InOrStdin().(*os.File)
	if yes || !ok || !term.IsTerminal(int(in.Fd())) {
		return nil
	}
	fmt.Fprint(t.cmd.ErrOrStderr(), plain(question)+" [y/N] ")
	answer, err := bufio.NewReader(in).ReadString('\n')
	if err != nil && answer == "" {
		return fmt.Errorf("read the answer: %w", err)
	}
	switch strings.ToLower(strings.TrimSpace(answer)) {
	case "y", "yes":
		return nil
	}
	return errors.New("nothing was removed")
}
