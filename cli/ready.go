package cli

import (
	"context"
	"crypto/tls"
	"encoding/json"
	"fmt"
	"net/http"
	"net/netip"
	"os"
	"strings"
	"time"

	"github.com/spf13/cobra"
)

// readyTimeout limits the readiness request.
const readyTimeout = 3 * time.Second

// readyNode is the health check command for systems without curl, such as our image.
func readyNode(c *connection) *cobra.Command {
	return &cobra.Command{Use: "ready", Short: "Report whether the node accepts calls, also in the exit status", Args: cobra.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) error {
			trust, err := c.trust()
			if err != nil {
				return err
			}
			address := c.api
			// In a container, use the local node's monitoring address.
			if own := os.Getenv("CONCLAVE_MONITORING"); own != "" && !cmd.Flags().Changed("api") {
				address = "http://" + own
			}
			status, err := queryReady(cmd.Context(), strings.TrimSuffix(address, "/")+"/readyz", trust)
			if err == nil {
				fmt.Fprintln(cmd.OutOrStdout(), status)
			}
			return err
		}}
}

// queryReady returns the node's status, or an error if it takes no calls.
func queryReady(ctx context.Context, url string, trust *tls.Config) (string, error) {
	ctx, cancel := context.WithTimeout(ctx, readyTimeout)
	defer cancel()
	r, err := http.NewRequestWithContext(ctx, http.MethodGet, url, nil)
	if err != nil {
		return "", fmt.Errorf("query the node's readiness: %w", err)
	}
	// No certificate covers 127.0.0.1. The server there is this machine, and gets no secret.
	own, err := netip.ParseAddr(r.URL.Hostname())
	trust.InsecureSkipVerify = err == nil && own.IsLoopback() || r.URL.Hostname() == "localhost"
	asks := &http.Client{Transport: &http.Transport{Proxy: http.ProxyFromEnvironment, TLSClientConfig: trust}}
	defer asks.CloseIdleConnections()
	res, err := asks.Do(r)
	if err != nil {
		return "", fmt.Errorf("query the node's readiness: %w", err)
	}
	defer res.Body.Close()
	if res.StatusCode == http.StatusNotFound {
		return "", fmt.Errorf("%s was not found: set --api to the node's monitoring address", url)
	}
	var says struct{ Status string }
	if err := json.NewDecoder(res.Body).Decode(&says); err != nil {
		return "", fmt.Errorf("read the response of %s: %w", url, err)
	}
	if res.StatusCode != http.StatusOK {
		return "", fmt.Errorf("the node takes no calls: %s", says.Status)
	}
	return says.Status, nil
}
