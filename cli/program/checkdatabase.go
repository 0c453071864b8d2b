package program

import (
	"errors"
	"os"

	"github.com/spf13/cobra"

	"github.com/conclave-voice/conclave/cli/dbcheck"
	"github.com/conclave-voice/conclave/server"
	"github.com/conclave-voice/conclave/server/settings"
)

// checkDatabaseCommand is `conclave check-database`.
func checkDatabaseCommand() *cobra.Command {
	config, file := server.RunConfig(), ""
	cmd := &cobra.Command{
		Use:   "check-database",
		Short: "Test a PostgreSQL or CockroachDB server in a scratch database",
		Long: `Creates a scratch database on the server of the URL, runs all operations of the store and a
contention load in it, drops it, and prints a verdict. The database that the URL names is not
changed, but the server is busy for some minutes. The role needs CREATEDB.

The exit status is 1 if a result was wrong or there is no verdict, and 0 if the server was
only slow.`,
		Example: "  conclave check-database --store postgresql://root@d1.example:26257/defaultdb",
		Args:    cobra.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) error {
			if err := settings.Read(cmd.Flags(), file, os.LookupEnv); err != nil {
				return err
			}
			if config.Storage.Embedded() {
				return errors.New("name the server by --store, --store-file or --config")
			}
			dsn, err := config.DSN()
			if err != nil {
				return err
			}
			return dbcheck.New(cmd.OutOrStdout(), config.Storage.Timeout).Run(cmd.Context(), dsn)
		},
	}
	bindStore(cmd, &config, &file, "store", "store-file", "store-timeout")
	return cmd
}
