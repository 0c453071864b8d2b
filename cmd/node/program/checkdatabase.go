package program

import (
	"errors"
	"os"
	"slices"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/conclave-voice/conclave/cmd/node/dbcheck"
	"github.com/conclave-voice/conclave/cmd/node/server"
	"github.com/conclave-voice/conclave/cmd/node/settings"
)

// checkDatabaseCommand is `conclave check-database`.
func checkDatabaseCommand() *cobra.Command {
	config, log, file := server.RunConfig(), settings.Log{}, ""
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
			if config.Storage.Store == "" && config.Storage.StoreFile == "" {
				return errors.New("name the server by --store, --store-file or --config")
			}
			dsn, err := config.DSN()
			if err != nil {
				return err
			}
			return dbcheck.New(cmd.OutOrStdout(), config.Storage.Timeout).Run(cmd.Context(), dsn)
		},
	}
	settings.Bind(cmd.Flags(), &config, &log)
	cmd.Flags().VisitAll(func(f *pflag.Flag) {
		f.Hidden = !slices.Contains([]string{"store", "store-file", "store-timeout"}, f.Name)
	})
	cmd.Flags().StringVar(&file, "config", "", "configuration `FILE` (YAML), as for conclave run")
	return cmd
}
