package cli

import (
	"errors"
	"net/http"

	"github.com/spf13/cobra"

	"github.com/conclave-voice/conclave/api/client"
	"github.com/conclave-voice/conclave/api/v1"
)

func nodesCommand() *cobra.Command {
	return group("nodes", "List, drain and remove the nodes of the cluster",
		"A draining node refuses new calls, and moves its conferences and calls to other nodes of its site. A call that\n"+
			"no other node can reach stays. Once it has none, it can be stopped.",
		func(c *connection) []*cobra.Command {
			return []*cobra.Command{listNodes(c), readyNode(c), drainNode(c, "drain", "Take a node out of service",
				true), drainNode(c, "undrain", "Return a node to service", false), removeNode(c)}
		})
}

func listNodes(c *connection) *cobra.Command {
	return &cobra.Command{Use: "list", Short: "List the nodes, as the queried node sees them", Args: cobra.NoArgs,
		RunE: c.run(func(t task) error {
			list, err := client.Get[[]v1.Node](t, t.node, client.Path("nodes"), nil)
			if err != nil {
				return err
			}
			return table(t.printer, each(list), "SITE NODE STATE SINCE ROLE PARTICIPANTS CAPACITY SIP HTTP VERSION", func(n v1.Node) []any {
				return []any{n.Site, n.Node, stateOf(n), n.Since, n.Role, n.Participants, orNone(n.Capacity), n.SIP, n.HTTP, n.Version}
			})
		})}
}

func stateOf(n v1.Node) string {
	switch {
	case n.Revoked:
		return "revoked"
	case n.Outdated:
		return "outdated"
	case !n.Alive:
		return "dead"
	case n.Draining:
		return "draining"
	}
	return "alive"
}

func drainNode(c *connection, use, short string, on bool) *cobra.Command {
	var dry bool
	cmd := &cobra.Command{Use: use + " NODE", Short: short, Args: cobra.ExactArgs(1),
		RunE: c.run(func(t task) error {
			if dry {
				return previewDrain(t, client.Path("nodes", t.args[0], "draining"), nil)
			}
			done := "Node %s is back in service."
			if on {
				done = "Node %s is draining; conclave sites show lists its remaining calls, and those that a stop would end."
			}
			return t.setState("nodes", "draining", v1.Draining{Draining: on}, done)
		})}
	if on {
		cmd.Flags().BoolVar(&dry, "dry-run", false, "only show the effect on callers")
	}
	return cmd
}

// setState sets a state of the node or site that the first argument names. done is the format of the confirmation, with that name.
func (t task) setState(kind, state string, value any, done string) error {
	return t.sendAndReport(http.MethodPut, client.Path(kind, t.args[0], state), value, done, t.args[0])
}

func removeNode(c *connection) *cobra.Command {
	var dir string
	cmd := &cobra.Command{Use: "remove NODE", Short: "Remove a node that will not come back", Args: cobra.ExactArgs(1),
		Long: `Removes a node that was drained and stopped for good, or whose machine is gone; in that case, wait
until it has been silent for two minutes. The node loses its vote in the site's Raft group, the
other nodes forget it, and its open stays are charged up to its last heartbeat. Also remove it from
join and founders in the configuration of the other nodes.

Its certificates are revoked too if the cluster's certificate authority (CA) is on this machine;
otherwise the command prints what to run on the CA's machine. If the node does come back, it takes no
calls and only delivers its remaining records. conclave nodes undrain adds it again; it needs a new
certificate if the old one was revoked.`,
		Example: `  conclave nodes drain m2          # and when it has no calls any more, on m2: systemctl disable --now conclave
  conclave nodes remove m2`,
		RunE: c.run(func(t task) error {
			var v v1.RemovedNode
			if err := client.Send(t, t.node, http.MethodDelete, client.Path("nodes", t.args[0]), nil, &v); err != nil {
				return err
			}
			if t.json {
				err := t.one(v)
				t.printer.w = t.cmd.ErrOrStderr()
				t.printer.json = false
				return errors.Join(err, revokeRemoved(t, dir, v.Site))
			}
			t.done("Node %s is removed; its %d open stays were charged. Its standby charges any that the database lacks.", t.args[0], v.Stays)
			return revokeRemoved(t, dir, v.Site)
		})}
	cmd.Flags().StringVar(&dir, "authority", authorityDir, "`DIRECTORY` of the cluster's certificate authority, if it is on this machine")
	return cmd
}
