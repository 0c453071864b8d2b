package cli

import (
	"crypto/tls"
	"crypto/x509"
	"fmt"
	"io"
	"os"
	"strings"

	"github.com/spf13/cobra"

	"github.com/conclave-voice/conclave/api/client"
	"github.com/conclave-voice/conclave/api/v1"
)

// connection is which node is asked, and how the answer is printed.
type connection struct {
	api, authorities, token, tokenFile, output string
}

// The environment variables that stand for flags.
const (
	apiVariable         = "CONCLAVE_API"
	authoritiesVariable = "CONCLAVE_API_CA"
	tokenVariable       = "CONCLAVE_TOKEN"
)

func (c *connection) flags(cmd *cobra.Command) {
	address := os.Getenv(apiVariable)
	if address == "" {
		address = "http://127.0.0.1:8080"
		if os.Getenv("CONCLAVE_TLS_CERT") != "" { // in a container, that of the node beside us
			address = "https://127.0.0.1:8080"
		}
	}
	f := cmd.PersistentFlags()
	f.StringVar(&c.api, "api", address, "`URL` of a node's API (or "+apiVariable+")")
	f.StringVar(&c.authorities, "api-ca", os.Getenv(authoritiesVariable), "`FILE` with the CA certificate (PEM) that signed the "+
		"node's HTTPS certificate (or "+authoritiesVariable+"); empty: the system's CAs")
	f.StringVar(&c.token, "token", "", "API token (better "+tokenVariable+" or --token-file: flags can be seen by other users)")
	f.StringVar(&c.tokenFile, "token-file", "", "`FILE` with the API token")
	f.StringVarP(&c.output, "output", "o", "table", "table or json")
}

// client is the node that the flags name.
func (c *connection) client() (*client.Client, error) {
	if c.output != "table" && c.output != "json" {
		return nil, fmt.Errorf("--output %q: write table or json", c.output)
	}
	token := c.token
	switch {
	case token != "":
	case c.tokenFile != "":
		text, err := os.ReadFile(c.tokenFile)
		if err != nil {
			return nil, fmt.Errorf("--token-file: %w", err)
		}
		token = string(text)
	default:
		token = os.Getenv(tokenVariable)
	}
	node, err := client.New(c.api, strings.TrimSpace(token))
	if err != nil {
		return nil, err
	}
	trust, err := c.trust()
	if err != nil {
		return nil, err
	}
	node.Trust(trust)
	return node, nil
}

// trust is whose certificates are taken.
func (c *connection) trust() (*tls.Config, error) {
	config := &tls.Config{MinVersion: tls.VersionTLS12}
	if c.authorities == "" {
		return config, nil
	}
	text, err := os.ReadFile(c.authorities)
	if err != nil {
		return nil, fmt.Errorf("--api-ca: %w", err)
	}
	config.RootCAs = x509.NewCertPool()
	if !config.RootCAs.AppendCertsFromPEM(text) {
		return nil, fmt.Errorf("--api-ca %s: it holds no PEM certificate", c.authorities)
	}
	return config, nil
}

// run makes what a command does: with the client, its arguments and a printer.
func (c *connection) run(do func(task) error) func(*cobra.Command, []string) error {
	return func(cmd *cobra.Command, args []string) error {
		node, err := c.client()
		if err != nil {
			return err
		}
		var told v1.FromNodes
		node.FromNodes = func(n v1.FromNodes) {
			if told.Silent == nil {
				told = n
			}
		}
		err = do(task{Context: cmd.Context(), cmd: cmd, args: args, node: node,
			printer: printer{w: cmd.OutOrStdout(), json: c.output == "json", warnings: cmd.ErrOrStderr()}})
		noteNodes(cmd.ErrOrStderr(), told)
		return err
	}
}

// runOn is run for a command whose first argument names an object. find returns the object's id.
func (c *connection) runOn(find func(task, string) (string, error), do func(t task, id string) error) func(*cobra.Command, []string) error {
	return c.run(func(t task) error {
		id, err := find(t, t.args[0])
		if err != nil {
			return err
		}
		return do(t, id)
	})
}

// noteNodes says that an answer is not from the database, and what is missing in it.
func noteNodes(w io.Writer, told v1.FromNodes) {
	if told.AsOf.IsZero() {
		return
	}
	fmt.Fprintf(w, "The database is unavailable. The nodes were queried instead, at %s.\n", clock(told.AsOf))
	for _, n := range told.Silent {
		fmt.Fprintf(w, "Conferences of node %s at site %s are missing: %s.\n", n.Node, n.Site, plain(n.Problem))
	}
}
