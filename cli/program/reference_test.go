//go:build !nolab

package program

import (
	"strings"
	"testing"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/conclave-voice/conclave/testenv/generated"
)

const commandsIntroduction = "# Commands\n\n" +
	"`conclave COMMAND --help` explains a command's flags, and has examples. The Debian package installs the same as man pages.\n" +
	"Commands that manage a running node also take the [flags that select it](../operator/administration.md), and `--output json`.\n"

func TestReferencePage(t *testing.T) {
	columns := []string{"command", "purpose", "flags"}
	single, groups := generated.Table("General", columns...), ""
	for _, cmd := range rootCommand().Commands() {
		if !cmd.HasSubCommands() {
			single += commandRows(cmd)
			continue
		}
		groups += generated.Table(cmd.NameAndAliases(), columns...) + commandRows(cmd)
	}
	generated.Check(t, "../../docs/reference/commands.md", commandsIntroduction+generated.Notice+single+groups)
}

// commandRows has a row for the command, or for each one below it.
func commandRows(cmd *cobra.Command) (rows string) {
	if !cmd.IsAvailableCommand() {
		return ""
	}
	if cmd.HasSubCommands() {
		for _, below := range cmd.Commands() {
			rows += commandRows(below)
		}
		return rows
	}
	var flags []string
	cmd.LocalNonPersistentFlags().VisitAll(func(f *pflag.Flag) {
		if !f.Hidden {
			flags = append(flags, "`--"+f.Name+"`")
		}
	})
	if path := cmd.CommandPath(); path == "conclave run" || path == "conclave doctor" {
		flags = []string{"`--config`, and [a node's settings](../operator/configuration.md)"}
	}
	return generated.Row("`"+strings.TrimSuffix(cmd.UseLine(), " [flags]")+"`", cmd.Short, strings.Join(flags, " "))
}
