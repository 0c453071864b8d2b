//go:build !nolab

package program

import (
	"github.com/spf13/cobra"

	"github.com/conclave-voice/conclave/cmd/node/chaoscommands"
	"github.com/conclave-voice/conclave/cmd/node/labcommands"
)

func labCommands() []*cobra.Command {
	return []*cobra.Command{labcommands.Command(), chaoscommands.Command()}
}
