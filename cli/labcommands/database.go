package labcommands

import (
	"fmt"
	"io"
	"text/tabwriter"

	"github.com/spf13/cobra"

	"github.com/conclave-voice/conclave/testenv/lab"
)

func databaseCommand(d *directory) *cobra.Command {
	cmd := &cobra.Command{
		Use:   "database",
		Short: "Kill the database, promote its replica, and restore backups",
		Long: `Simulates failures and operator actions on the lab's PostgreSQL. Each command prints the state
of the servers. A replica needs conclave lab up --replica SITE; the nodes then know both hosts.`,
		Example: `  conclave lab database lag        # commits from now on will be lost
  conclave lab database kill
  conclave lab database promote
  conclave lab database start      # the old primary returns

  conclave lab database backup
  conclave lab database restore`,
		Args: cobra.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) error { return cmd.Help() },
	}
	for _, c := range []struct {
		action lab.DatabaseAction
		short  string
	}{
		{lab.PauseReplication, "Pause replication: the replica gets no further commit"},
		{lab.ResumeReplication, "Resume replication, and wait until the replica has caught up"},
		{lab.KillPrimary, "Kill the primary's machine; its data stays"},
		{lab.PromoteReplica, "Promote the replica; the old primary is not notified"},
		{lab.StartServer, "Start the killed server again; an old primary returns as a primary"},
		{lab.RejoinOldPrimary, "Discard the old primary's data, and make it the replica"},
		{lab.TakeBackup, "Take a base backup and a dump of the primary"},
	} {
		cmd.AddCommand(&cobra.Command{Use: string(c.action), Short: c.short, Args: cobra.NoArgs,
			RunE: changeDatabase(d, func() lab.DatabaseAction { return c.action })})
	}
	cmd.AddCommand(restoreCommand(d))
	return cmd
}

func restoreCommand(d *directory) *cobra.Command {
	var snapshot, dump bool
	cmd := &cobra.Command{
		Use:   "restore",
		Short: "Restore the primary from the latest backup",
		Long: `Restores the primary from the latest backup by point-in-time recovery, which starts a new
timeline. A replica is rebuilt from the restored server.`,
		Args: cobra.NoArgs,
		RunE: changeDatabase(d, func() lab.DatabaseAction {
			switch {
			case snapshot:
				return lab.RestoreSnapshot
			case dump:
				return lab.RestoreDump
			}
			return lab.RestoreBackup
		}),
	}
	cmd.Flags().BoolVar(&snapshot, "snapshot", false, "copy the files back, as with a disk snapshot: the timeline is the backup's")
	cmd.Flags().BoolVar(&dump, "dump", false, "drop the database and run pg_restore: the timeline stays")
	cmd.MarkFlagsMutuallyExclusive("snapshot", "dump")
	return cmd
}

// changeDatabase carries out an action, which may depend on flags.
func changeDatabase(d *directory, action func() lab.DatabaseAction) func(*cobra.Command, []string) error {
	return running(d, func(cmd *cobra.Command, _ []string, c *lab.Client) error {
		status, err := c.Database(cmd.Context(), action())
		if err != nil {
			return err
		}
		t := tabwriter.NewWriter(cmd.OutOrStdout(), 0, 8, 2, ' ', 0)
		writeDatabase(t, status)
		return t.Flush()
	})
}

func writeDatabase(w io.Writer, status lab.DatabaseStatus) {
	fmt.Fprintln(w, "DATABASE AT\tADDRESS\tROLE\tSTATE")
	for _, s := range status.Servers {
		state := "runs"
		switch {
		case s.Down:
			state = "DEAD"
		case s.Paused:
			state = "LAGS"
		}
		fmt.Fprintf(w, "%s\t%s\t%s\t%s\n", s.Site, s.Address, s.Role, state)
	}
	if !status.Backup.IsZero() {
		fmt.Fprintf(w, "The latest backup is of %s.\n", clock(status.Backup))
	}
}
