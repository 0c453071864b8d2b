package labcommands

import (
	"errors"
	"fmt"
	"os"

	"github.com/spf13/cobra"

	"github.com/conclave-voice/conclave/testenv/lab"
)

// dirVariable is the environment variable that stands for --dir.
const dirVariable = "CONCLAVE_LAB"

// Command is `conclave lab`.
func Command() *cobra.Command {
	d := &directory{path: defaultPath()}
	cmd := &cobra.Command{
		Use:   "lab",
		Short: "Run several sites on this machine, call them, and inject faults",
		Long: `Runs a multi-site cluster on this machine. Each node is a real process in its own network
namespace, and an emulated WAN between the sites adds delay, loss and partitions on command.
The database is at a site of its own, called db. Callers at any site send a tone and report the
tones that they hear: those of the others in their conference.

It needs root, TUN devices, iproute2 and PostgreSQL (Debian's package postgresql). Nothing
outside the lab is changed, and conclave lab down leaves nothing behind.`,
		Example: `  conclave lab up --background                   # three sites a, b, c of three nodes each
  conclave lab call --site a --code 123456       # in one terminal
  conclave lab call --site b --code 123456       # in another: each says what it hears
  conclave lab status --watch                    # in a third
  conclave lab cut a b                           # what do they hear now?
  conclave lab heal
  conclave lab kill a-1
  conclave lab down`,
		Args: cobra.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) error { return cmd.Help() },
		PersistentPreRunE: func(cmd *cobra.Command, _ []string) error {
			if os.Geteuid() != 0 && cmd.Name() != "lab" {
				return errors.New("a lab uses network namespaces, which need root: run conclave lab with sudo")
			}
			return d.absolute()
		},
	}
	cmd.PersistentFlags().StringVar(&d.path, "dir", d.path, "`DIRECTORY` of the lab (or "+dirVariable+"); each directory is a separate lab")
	cmd.AddCommand(upCommand(d), statusCommand(d), callCommand(d),
		cutCommand(d), healCommand(d), linkCommand(d))
	for _, c := range nodeCommands {
		cmd.AddCommand(c.command(d))
	}
	cmd.AddCommand(databaseCommand(d), execCommand(d), downCommand(d))
	return cmd
}

// running wraps a command that needs a running lab.
func running(d *directory, do func(*cobra.Command, []string, *lab.Client) error) func(*cobra.Command, []string) error {
	return func(cmd *cobra.Command, args []string) error {
		c, err := d.client()
		if err != nil {
			return err
		}
		return do(cmd, args, c)
	}
}

// argCount checks the number of arguments. want describes them.
func argCount(least, most int, want string) cobra.PositionalArgs {
	return func(cmd *cobra.Command, args []string) error {
		if len(args) < least || len(args) > most {
			return fmt.Errorf("%s with %d arguments: %s", cmd.CommandPath(), len(args), want)
		}
		return nil
	}
}
