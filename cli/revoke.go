package cli

import (
	"cmp"
	"fmt"
	"net/http"
	"os"
	"path/filepath"
	"time"

	"github.com/spf13/cobra"

	"github.com/conclave-voice/conclave/api/client"
	"github.com/conclave-voice/conclave/api/v1"
	"github.com/conclave-voice/conclave/cluster/certs"
)

// authorityDir is where the commands look for the cluster's authority.
const authorityDir = "conclave-authority"

// Revoke returns `conclave cluster revoke`, which signs with the local authority and contacts a running node.
func Revoke() *cobra.Command {
	c := &connection{}
	var dir, list, certificate string
	cmd := &cobra.Command{
		Use:   "revoke [SITE NODE]",
		Short: "Revoke a node that was stolen or whose key has leaked",
		Long: `Signs a certificate revocation list (CRL) with the CA's key and sends it to a running node, which
passes it to all others. Within seconds they reject all certificates issued to the node so far, and
rotate to new shared keys that it does not learn. Its calls fail over as if it had died.

A certificate issued afterwards is valid, even for a node of the same name. To replace a leaked
certificate while the node keeps running, issue and install a new one, then revoke the old one by
its file, with --certificate.

If the CA's machine cannot reach the API, the list stays in the CA's directory as revoked.crl: copy
it to a machine that can, and run this command there with --list. While one CA is replacing another,
revoke with both.

The node also knew the database URL and its RADIUS secrets: change them too. With the setting
"domain", the other nodes get a new certificate and revoke the old one. Take the node's address out
of the domain's DNS first.`,
		Example: `  conclave cluster revoke --dir authority --api http://192.0.2.11:8080 munich m1
  conclave cluster revoke --list revoked.crl
  conclave cluster revoke --dir authority --certificate m1-old/node.crt`,
		Args: func(cmd *cobra.Command, args []string) error {
			if (len(args) == 2) == (list == "" && certificate == "") && len(args)%2 == 0 && (list == "" || certificate == "") {
				return nil
			}
			return fmt.Errorf("write SITE and NODE, or --certificate, or --list alone")
		},
		RunE: c.run(func(t task) error {
			if list != "" {
				text, err := os.ReadFile(list)
				if err != nil {
					return fmt.Errorf("--list: %w", err)
				}
				return uploadRevocations(t, string(text), list)
			}
			if certificate != "" {
				serial, _, err := certs.SerialOf(certificate)
				if err != nil {
					return fmt.Errorf("--certificate: %w", err)
				}
				return revoke(t, dir, certs.Revocation{Serial: serial})
			}
			return revoke(t, dir, certs.Revocation{Node: certs.Identity{Site: t.args[0], Node: t.args[1]}})
		})}
	cmd.Flags().StringVar(&dir, "dir", authorityDir, "`DIRECTORY` of the certificate authority")
	cmd.Flags().StringVar(&certificate, "certificate", "", "revoke only the certificate in this `FILE`")
	cmd.Flags().StringVar(&list, "list", "", "send the nodes this `FILE`, a revocation list that was signed elsewhere")
	c.flags(cmd)
	return cmd
}

// revoke signs a list that extends the nodes' current one, and uploads it.
func revoke(t task, dir string, r certs.Revocation) error {
	known, _ := client.Get[v1.Trust](t, t.node, client.Path("cluster", "trust"), nil) // uploadRevocations reports the failure
	r.At = time.Now()
	lists, err := certs.Revoke(dir, []byte(known.Lists), r)
	if err != nil {
		return err
	}
	return uploadRevocations(t, string(lists.PEM()), filepath.Join(dir, "revoked.crl"))
}

// uploadRevocations sends a file's revocation lists to the nodes.
func uploadRevocations(t task, lists, file string) error {
	var done v1.Revoked
	if err := client.Send(t, t.node, http.MethodPost, client.Path("cluster", "revoke"), v1.Revoking{Lists: lists}, &done); err != nil {
		return fmt.Errorf("no node has accepted the revocation list: %w\nIt is in %s. On a machine that reaches a node, run: "+
			"conclave cluster revoke --list FILE --api URL", err, file)
	}
	if t.json {
		if err := t.one(done); err != nil {
			return err
		}
	}
	for _, n := range done.Lack {
		fmt.Fprintf(t.cmd.ErrOrStderr(), "Node %s of site %s does not have the revocation list: %s.\n", n.Node, n.Site, plain(n.Problem))
	}
	if done.Problem != "" {
		return fmt.Errorf("%d nodes reject the revoked certificates, but their holder still has the keys for gossip and forwarded "+
			"calls: %s.\nOnce that is fixed, run: conclave cluster rotate-key", done.Nodes, done.Problem)
	}
	t.done("%d nodes reject the revoked certificates, and have new keys.", done.Nodes)
	return nil
}

// revokeRemoved revokes the certificates of a node that was removed, or says how.
func revokeRemoved(t task, dir, site string) error {
	if _, err := os.Stat(filepath.Join(dir, "ca.key")); err != nil {
		t.done("Its certificates are valid until they are revoked. On the machine with the cluster's CA, run: conclave cluster "+
			"revoke --dir DIRECTORY %s %s", site, t.args[0])
		return nil
	}
	return revoke(t, dir, certs.Revocation{Node: certs.Identity{Site: site, Node: t.args[0]}})
}

// ShowTrust is `conclave cluster show`.
func ShowTrust() *cobra.Command {
	c := &connection{}
	cmd := &cobra.Command{
		Use:   "show",
		Short: "Show which nodes are revoked, and how old the shared keys are",
		Args:  cobra.NoArgs,
		RunE: c.run(func(t task) error {
			trust, err := client.Get[v1.Trust](t, t.node, client.Path("cluster", "trust"), nil)
			if err != nil {
				return err
			}
			if t.json {
				return t.one(trust)
			}
			trust.Lists = ""
			if err := t.one(trust); err != nil {
				return err
			}
			if len(trust.Revoked) > 0 && trust.KeysSince.Before(trust.Revoked[0].At) {
				fmt.Fprintln(t.printer.w, "\nThe keys are older than the last revocation, so a revoked node may have them: run "+
					"conclave cluster rotate-key.")
			}
			fmt.Fprintln(t.printer.w, "\nrevoked:")
			return table(t.printer, each(trust.Revoked), "SITE NODE CERTIFICATE SINCE", func(r v1.Revocation) []any {
				r.Serial = cmp.Or(r.Serial, "all until then")
				return []any{r.Site, r.Node, r.Serial, r.At}
			})
		})}
	c.flags(cmd)
	return cmd
}
