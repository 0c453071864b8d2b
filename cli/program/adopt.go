package program

import (
	"context"
	"errors"
	"fmt"
	"os"

	"github.com/spf13/cobra"

	"github.com/conclave-voice/conclave/server"
	"github.com/conclave-voice/conclave/server/settings"
	"github.com/conclave-voice/conclave/store/sqlstore"
)

// adoptCommand is `conclave adopt-database`.
func adoptCommand() *cobra.Command {
	config, file := server.RunConfig(), ""
	cmd := &cobra.Command{
		Use:   "adopt-database",
		Short: "Make the nodes use a former database primary again",
		Long: `Nodes refuse (fence) a PostgreSQL server that another one has superseded. If that other server is
gone for good, this command makes the first writable server of the URL the current primary. The
nodes replay the records that it lacks, and refuse the other server from then on. A promoted replica
or a restored dump does not need this command.`,
		Example: "  conclave adopt-database --store postgresql://conclave@db-a.example/conclave",
		Args:    cobra.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) error {
			if err := settings.Read(cmd.Flags(), file, os.LookupEnv); err != nil {
				return err
			}
			if err := adopt(cmd.Context(), config); err != nil {
				return err
			}
			fmt.Fprintln(cmd.OutOrStdout(), "This server is the database's primary now.")
			return nil
		},
	}
	bindStore(cmd, &config, &file, "store", "store-file")
	return cmd
}

func adopt(ctx context.Context, config server.Config) error {
	if config.Storage.Embedded() {
		return errors.New("name the PostgreSQL server by --store, --store-file or --config")
	}
	dsn, err := config.DSN()
	if err != nil {
		return err
	}
	s, err := sqlstore.Open(ctx, dsn)
	if err != nil {
		return err
	}
	defer s.Close()
	return s.Adopt(ctx)
}
