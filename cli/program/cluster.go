package program

import (
	"fmt"
	"path/filepath"
	"time"

	"github.com/spf13/cobra"

	"github.com/conclave-voice/conclave/cli"
	"github.com/conclave-voice/conclave/cluster/certs"
)

// clusterCommand is `conclave cluster`.
func clusterCommand() *cobra.Command {
	cmd := &cobra.Command{
		Use:   "cluster",
		Short: "Manage the certificates and secrets of a cluster's nodes",
		Long: `The nodes of a cluster authenticate one another by certificates, and share secrets. conclave cluster
init creates a certificate authority (CA) once; keep its directory on a machine where no node runs.
conclave cluster add creates a directory for each node: copy it to the node, and name it with
conclave run --cluster-dir. conclave cluster rotate-key changes the secrets while the nodes run.
conclave cluster revoke shuts out a stolen node.`,
		Example: `  conclave cluster init --dir authority --name example
  conclave cluster add --dir authority --out m1 munich m1
  conclave run --cluster-dir m1 --sip 192.0.2.10:5060 --founders m1 --store postgresql://...
  conclave cluster rotate-key
  conclave cluster revoke --dir authority munich m1`,
	}
	cmd.AddCommand(clusterInitCommand(), clusterAddCommand(), cli.RotateKey(), cli.Revoke(), cli.ShowTrust(), cli.Alarms())
	return cmd
}

func clusterInitCommand() *cobra.Command {
	var dir, name string
	cmd := &cobra.Command{
		Use:   "init",
		Short: "Create a cluster's certificate authority and secrets",
		Args:  cobra.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) error {
			if err := certs.Init(dir, name, time.Now()); err != nil {
				return err
			}
			fmt.Fprintf(cmd.OutOrStdout(), "The certificate authority of cluster %q is in %s. Anyone with that directory can add "+
				"nodes: keep it safe.\nNext, for each node: conclave cluster add --dir %s SITE NODE\n", name, dir, dir)
			return nil
		},
	}
	cmd.Flags().StringVar(&dir, "dir", "conclave-authority", "`DIRECTORY` of the certificate authority")
	cmd.Flags().StringVar(&name, "name", "conclave", "`NAME` of the cluster")
	return cmd
}

func clusterAddCommand() *cobra.Command {
	var dir, out string
	cmd := &cobra.Command{
		Use:   "add SITE NODE",
		Short: "Create the certificates and secrets of a node",
		Long: `Creates a directory with a node's certificate, its key and the cluster's secrets. The certificate
is valid for two years. To renew it, create a new one in time and replace node.crt and node.key:
the running node reloads them within seconds.`,
		Args: cobra.ExactArgs(2),
		RunE: func(cmd *cobra.Command, args []string) error {
			if out == "" {
				out = filepath.Join(dir, "nodes", args[1])
			}
			if err := certs.Add(dir, out, certs.Identity{Site: args[0], Node: args[1]}, time.Now()); err != nil {
				return err
			}
			fmt.Fprintf(cmd.OutOrStdout(), "Copy %s to node %s of site %s, and start it there with --cluster-dir.\n", out, args[1], args[0])
			return nil
		},
	}
	cmd.Flags().StringVar(&dir, "dir", "conclave-authority", "`DIRECTORY` of the certificate authority")
	cmd.Flags().StringVar(&out, "out", "", "`DIRECTORY` to create; empty: nodes/NODE in the authority's directory")
	return cmd
}
