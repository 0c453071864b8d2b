//go:build !nolab

package program

import (
	"github.com/spf13/cobra"

	"github.com/conclave-voice/conclave/cli/chaoscommands"
	"github.com/conclave-voice/conclave/cli/labcommands"
)

func labCommands() []*cobra.Command {
	return []*cobra.Command{labcommands.Command(), chaoscommands.Command()}
}
