package program

import (
	"fmt"
	"os"

	"github.com/spf13/cobra"

	"github.com/conclave-voice/conclave/cli/doctor"
	"github.com/conclave-voice/conclave/server"
	"github.com/conclave-voice/conclave/server/hostaddress"
	"github.com/conclave-voice/conclave/server/settings"
)

// doctorCommand is `conclave doctor`.
func doctorCommand() *cobra.Command {
	config, log := server.RunConfig(), settings.Log{}
	asJSON := false
	cmd := &cobra.Command{
		Use:   "doctor",
		Short: "Check this machine for a node, and suggest fixes",
		Long: `Checks everything that the configured node needs: ports, address, clock, limits, disk, codecs,
kernel, database, certificates and the other nodes. It reads the configuration as conclave run
does, changes nothing, and can run beside a running node.

Run it as the node's user, because it checks the current user's limits and file permissions. The
exit status is 1 if there is an error, and 0 if there are only warnings.`,
		Example: `  conclave doctor --config /etc/conclave/node.yaml
  conclave doctor --config /etc/conclave/node.yaml --json | jq '.[] | select(.level == "error")'`,
		Args: cobra.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) error {
			if err := settings.Read(cmd.Flags(), config.File, os.LookupEnv); err != nil {
				return err
			}
			if err := settings.Derive(cmd.Flags(), &config, hostaddress.This(cmd.Context())); err != nil {
				return err
			}
			findings := doctor.Examine(cmd.Context(), config)
			if err := doctor.Print(cmd.OutOrStdout(), findings, asJSON); err != nil {
				return err
			}
			if n := doctor.Errors(findings); n > 0 {
				return fmt.Errorf("%d of the findings are errors", n)
			}
			return nil
		},
	}
	settings.Bind(cmd.Flags(), &config, &log)
	cmd.Flags().StringVar(&config.File, "config", "", "configuration `FILE` (YAML), as for conclave run")
	cmd.Flags().BoolVar(&asJSON, "json", false, "print JSON")
	return cmd
}
