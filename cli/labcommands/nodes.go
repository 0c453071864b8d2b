package labcommands

import (
	"context"
	"fmt"
	"math"
	"slices"
	"time"

	"github.com/spf13/cobra"
	"golang.org/x/sync/errgroup"

	"github.com/conclave-voice/conclave/testenv/lab"
)

// nodeCommand is a command that does something to nodes.
type nodeCommand struct {
	use, short, long string
	action           lab.Action
	from             []string // the lab states in which it is allowed
	done             string
}

var nodeCommands = []nodeCommand{
	{use: "kill", short: "Kill nodes, as in a crash (SIGKILL)",
		long:   "Its calls fail over to other nodes of its site. Its data is kept: conclave lab start brings it back.",
		action: lab.KillNode, from: []string{"running", "paused"}, done: "killed"},
	{use: "freeze", short: "Freeze nodes, like a machine that hangs (SIGSTOP)",
		long:   "It neither responds nor exits until conclave lab thaw.",
		action: lab.PauseNode, from: []string{"running"}, done: "frozen"},
	{use: "thaw", short: "Resume frozen nodes (SIGCONT)",
		long:   "It resumes as if no time had passed, and has to discover what has happened.",
		action: lab.ResumeNode, from: []string{"paused"}, done: "resumed"},
	{use: "stop", short: "Stop nodes gracefully (SIGTERM), and wait until they exit",
		long:   "It hands its calls over to other nodes of its site. Its data is kept: conclave lab start brings it back.",
		action: lab.StopNode, from: []string{"running"}, done: "stopped"},
	{use: "start", short: "Restart killed or stopped nodes, and wait until they are ready",
		long:   "It keeps its data and addresses, and catches up with the others.",
		action: lab.StartNode, from: []string{"ended"}, done: "ready"},
}

func (w nodeCommand) command(d *directory) *cobra.Command {
	return &cobra.Command{Use: w.use + " NODE...", Short: w.short,
		Long:    w.short + ".\n" + w.long + "\nA site's name stands for all of its nodes.",
		Example: fmt.Sprintf("  conclave lab %[1]s a-1\n  conclave lab %[1]s b", w.use),
		Args:    argCount(1, math.MaxInt, "name nodes or sites; conclave lab status lists them"),
		RunE:    running(d, w.run),
	}
}

// run acts on all nodes concurrently, because a starting node is ready only with a quorum.
func (w nodeCommand) run(cmd *cobra.Command, args []string, c *lab.Client) error {
	nodes, err := findNodes(c.State().Plan, args)
	if err != nil {
		return err
	}
	status, err := c.Status(cmd.Context())
	if err != nil {
		return err
	}
	for _, n := range status.Nodes {
		if slices.Contains(nodes, n.Name) && !slices.Contains(w.from, n.State) {
			return wrongState(n)
		}
	}
	group, ctx := errgroup.WithContext(cmd.Context())
	lines := make(chan string, len(nodes))
	for _, n := range nodes {
		group.Go(func() error { return w.one(ctx, c, n, lines) })
	}
	err = group.Wait()
	close(lines)
	for line := range lines {
		fmt.Fprintln(cmd.OutOrStdout(), line)
	}
	return err
}

func (w nodeCommand) one(ctx context.Context, c *lab.Client, node string, lines chan<- string) error {
	began := time.Now()
	if err := c.Node(ctx, node, w.action); err != nil {
		return err
	}
	line := node + ": " + w.done
	if w.action == lab.StartNode || w.action == lab.StopNode {
		line += fmt.Sprintf(" after %.1fs", time.Since(began).Seconds())
	}
	lines <- line
	return nil
}

// wrongState returns an error that names the actions possible in the node's state.
func wrongState(n lab.NodeStatus) error {
	switch n.State {
	case "running":
		return fmt.Errorf("%s is running: it can be frozen, stopped or killed", n.Name)
	case "paused":
		return fmt.Errorf("%s is frozen: it can be resumed (conclave lab thaw %[1]s) or killed", n.Name)
	}
	return fmt.Errorf("%s is not running: it can be started (conclave lab start %[1]s)", n.Name)
}

// findNodes expands names of nodes and sites to node names.
func findNodes(p lab.Plan, words []string) (nodes []string, err error) {
	for _, word := range words {
		if site, err := homeSite(p, word); err == nil {
			for _, n := range site.Nodes {
				nodes = append(nodes, n.Name)
			}
			continue
		}
		n, err := findNode(p, word)
		if err != nil {
			return nil, err
		}
		nodes = append(nodes, n.Name)
	}
	slices.Sort(nodes)
	return slices.Compact(nodes), nil
}
