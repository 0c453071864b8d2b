package phonevideo

import (
	"strconv"
	"strings"

	"github.com/conclave-voice/conclave/media/offeranswer"
)

// wish is the video that one party of a bridge wants.
type wish struct {
	// round is a logical clock. A phone that turns video on or off, or refuses it, takes a round above both parties', and the other follows.
	round   int
	formats offeranswer.VideoFormats // none if video is off
}

// encode returns a roster.Leg.Video: the round, and a line for each format.
func (w wish) encode() string {
	return strings.Join(append([]string{strconv.Itoa(w.round)}, w.formats.Sorted().Encode()...), "\n")
}

func decodeWish(text string) wish {
	lines := strings.Split(text, "\n")
	round, _ := strconv.Atoi(lines[0]) // a party without video has none
	return wish{round, offeranswer.DecodeVideoFormats(lines[1:]...)}
}

func (w wish) on() bool { return len(w.formats) > 0 }
