package netns

import (
	"bytes"
	"context"
	"fmt"
	"os/exec"
	"strings"
)

// CheckNftables returns an error that names the package if nft is missing.
func CheckNftables() error {
	if _, err := exec.LookPath("nft"); err != nil {
		return fmt.Errorf("nftables is needed (apt-get install nftables): %w", err)
	}
	return nil
}

// Nft applies an nftables script inside the namespace, as one transaction.
func (n *Namespace) Nft(ctx context.Context, script string) error {
	name := n.name // panics for a nil namespace, which would be the machine's own firewall
	var out bytes.Buffer
	cmd := exec.CommandContext(ctx, "nft", "-f", "-")
	cmd.Stdin, cmd.Stdout, cmd.Stderr = strings.NewReader(script), &out, &out
	err := n.Start(cmd)
	if err == nil {
		err = cmd.Wait()
	}
	if err != nil {
		return fmt.Errorf("apply nftables rules in %s: %w: %s", name, err, strings.TrimSpace(out.String()))
	}
	return nil
}
