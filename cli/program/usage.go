package program

import (
	"fmt"

	"github.com/spf13/cobra"
)

// explainArguments adds a command's usage line to its errors about positional arguments, for cmd and all commands below it.
// Cobra's own message only counts them.
func explainArguments(cmd *cobra.Command) {
	for _, sub := range cmd.Commands() {
		explainArguments(sub)
	}
	check := cmd.Args
	if check == nil || cmd.HasSubCommands() {
		return
	}
	cmd.Args = func(cmd *cobra.Command, args []string) error {
		if err := check(cmd, args); err != nil {
			return fmt.Errorf("%w; usage: %s", err, cmd.UseLine())
		}
		return nil
	}
}
