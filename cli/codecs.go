package cli

import (
	"github.com/spf13/cobra"

	"github.com/conclave-voice/conclave/api/nodes"
	"github.com/conclave-voice/conclave/api/v1"
	"github.com/conclave-voice/conclave/conference/mixer"
	"github.com/conclave-voice/conclave/media/codec"
)

func codecsCommand() *cobra.Command {
	asJSON := false
	cmd := &cobra.Command{Use: "codecs", Short: "Test this machine's codecs, and show which are missing", Args: cobra.NoArgs,
		Long: `Lists and tests the codecs that a node would have on this machine. Some need a system library:
install it, and restart the node. This command needs no running node; a running node lists its
codecs at /api/v1/codecs.`,
		Example: "  conclave codecs\n  conclave codecs --json | jq '.[] | select(.available | not)'",
		RunE: func(cmd *cobra.Command, _ []string) error {
			p := printer{w: cmd.OutOrStdout(), json: asJSON}
			return table(p, each(nodes.Codecs(codec.All(mixer.MaxRate, false))), "NAME RATE TYPE BACKEND AVAILABLE WHY-NOT", codecRow)
		}}
	cmd.Flags().BoolVar(&asJSON, "json", false, "print JSON")
	return cmd
}

func codecRow(c v1.Codec) []any {
	payloadType := any(c.PayloadType)
	if c.PayloadType < 0 {
		payloadType = "dynamic"
	}
	return []any{c.Name, c.SampleRate, payloadType, c.Backend, c.Available, c.Reason}
}
