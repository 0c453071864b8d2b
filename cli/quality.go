package cli

import (
	"fmt"

	"github.com/spf13/cobra"

	"github.com/conclave-voice/conclave/api/client"
	"github.com/conclave-voice/conclave/api/v1"
)

func conferenceQuality(c *connection) *cobra.Command {
	return &cobra.Command{Use: "quality CONFERENCE", Short: "Show each participant's audio quality in both directions",
		Args: cobra.ExactArgs(1),
		Long: `Shows the participants' media quality over the last seconds. IN is the audio from the caller; OUT is
the audio to the caller, according to its phone's RTCP reports. LOSS includes late packets; DELAY is
one-way; MOS follows the E-model, from 1 to 4.5. VIDEO has the estimated bandwidth toward the
caller, and the video packets lost so far.`,
		RunE: c.runOn(task.conference, func(t task, id string) error {
			list := client.List[v1.Participant](t, t.node, client.Path("conferences", id, "participants"), nil)
			return table(t.printer, list,
				"CALLER CODEC WAY IN-LOSS IN-JITTER IN-DELAY IN-MOS OUT-LOSS OUT-JITTER OUT-DELAY OUT-MOS VIDEO", qualityRow)
		})}
}

func qualityRow(p v1.Participant) []any {
	if p.Media == nil {
		p.Media = &v1.ParticipantMedia{}
	}
	row := append([]any{p.Caller, p.Media.Codec, p.Media.Way}, directionColumns(p.Media.Inbound)...)
	row = append(row, directionColumns(p.Media.Outbound)...)
	if v := p.Media.Video; v != nil {
		return append(row, fmt.Sprintf("up to %d kbit/s, %d lost", v.BandwidthKbps, v.Lost))
	}
	return append(row, "")
}

// directionColumns are empty where nothing is known.
func directionColumns(d *v1.MediaDirection) []any {
	if d == nil || d.RatedSeconds == 0 {
		return []any{"", "", "", ""}
	}
	return []any{fmt.Sprintf("%.1f%%", 100*d.Loss), fmt.Sprintf("%.0fms", d.JitterMs), fmt.Sprintf("%.0fms", d.DelayMs), fmt.Sprintf("%.2f", d.MOS)}
}
