package labcommands

import (
	"strings"

	"github.com/spf13/cobra"

	"github.com/conclave-voice/conclave/testenv/endpoint"
)

// kindFlag is --endpoint.
type kindFlag struct{ endpoint.Kind }

func (f *kindFlag) add(cmd *cobra.Command) {
	f.Kind = endpoint.UDP
	cmd.Flags().Var(f, "endpoint", "`KIND` of endpoint: udp; nat, tcp or tls (behind a NAT); trunk (firewall); proxy (Record-Route)")
}

func (f *kindFlag) String() string { return string(f.Kind) }

func (f *kindFlag) Type() string { return "kind" }

func (f *kindFlag) Set(name string) (err error) {
	f.Kind, err = endpoint.Parse(strings.ToLower(name))
	return err
}
