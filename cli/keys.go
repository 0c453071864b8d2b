package cli

import (
	"net/http"

	"github.com/spf13/cobra"

	"github.com/conclave-voice/conclave/api/client"
	"github.com/conclave-voice/conclave/api/v1"
)

// RotateKey is `conclave cluster rotate-key`, which asks a node that runs.
func RotateKey() *cobra.Command {
	c := &connection{}
	cmd := &cobra.Command{
		Use:   "rotate-key",
		Short: "Rotate the cluster's shared keys, without downtime",
		Long: `Generates new keys for gossip and for forwarded calls, and distributes them to all nodes, which
save them in their directories. First every node accepts the new keys, then every node uses them,
then the old ones are dropped, so no node loses contact. A node that is down, or is added later
with older keys, gets the new ones from another node when it starts.

Call links, the portal sessions of SIP users, and join links except those in invitations stop working.
With the setting "domain", the nodes get a new certificate and revoke the old one.`,
		Args: cobra.NoArgs,
		RunE: c.run(func(t task) error {
			var done v1.KeysRotated
			if err := client.Send(t, t.node, http.MethodPost, client.Path("cluster", "rotate-keys"), nil, &done); err != nil {
				return err
			}
			t.done("%d nodes have new keys.", done.Nodes)
			return nil
		})}
	c.flags(cmd)
	return cmd
}
