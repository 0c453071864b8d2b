//go:build nolab

package program

import "github.com/spf13/cobra"

func labCommands() []*cobra.Command { return nil }
