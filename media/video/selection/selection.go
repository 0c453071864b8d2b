package selection

import (
	"slices"

	"github.com/conclave-voice/conclave/media/video"
)

// Limit is a degree of load shedding.
type Limit uint8

const (
	Unlimited   Limit = iota
	SmallLayers       // only the smallest layer
	OneSource         // that, and only if the source ranks first
	NoVideo
)

// Candidate is a source that the receiver may see.
type Candidate struct {
	video.Source
	Layers []Layer
	Limit  Limit
}

// Layer is one of a candidate.
type Layer struct {
	video.Layer
	Live bool // it arrives now; a sender pauses layers that nobody wants, or that exceed its own bandwidth
}

// View is a receiver's layout.
type View struct {
	Tiles  int `json:"tiles"`  // the N of last-N
	Height int `json:"height"` // of a tile, in pixels
	// StageHeight is that of the source that ranks first; 0 in a grid.
	StageHeight int `json:"stageHeight"`
	// Pinned ranks first, if it is set.
	Pinned video.Source `json:"pinned"`
	// Page, unless it is empty, has the only sources to forward. It does not change their rank.
	Page []video.Source `json:"page"`
}

// Receiver is an endpoint that gets video.
type Receiver struct {
	View
	Participant string        // it does not get its own sources
	Codecs      []video.Codec // the preferred one first
	Bandwidth   int           // in bit/s
}

// Paused is the layer of a source that is not forwarded.
const Paused = -1

// Choice is the decision about a candidate.
type Choice struct {
	Candidate int // its index
	Wanted    int // the layer to ask the sender for
	Layer     int // the layer to forward meanwhile

	ladder []int // the layers that are of use, from the smallest up
	steps  int   // how many of them the bandwidth allows
}

// Plan is the decision about all candidates.
type Plan struct {
	Choices []Choice // by rank
	Desired int      // the bandwidth with which every tile would get its best layer
	Starved bool     // a tile is paused for lack of bandwidth
	Shed    bool     // a tile is paused by a Limit
}

// Select decides for one receiver. The candidates are ordered by recent speech.
func Select(candidates []Candidate, r Receiver) Plan {
	p := Plan{Choices: rank(candidates, r)}
	shown := make([]*Choice, 0, 16)
	for i, choice := range p.Choices {
		if len(shown) < r.Tiles && (len(r.Page) == 0 || slices.Contains(r.Page, candidates[choice.Candidate].Source)) {
			shown = append(shown, &p.Choices[i])
		}
	}
	for i := range shown {
		c := &candidates[shown[i].Candidate]
		shown[i].ladder = ladder(c, r, i == 0)
		if len(shown[i].ladder) == 0 {
			p.Shed = true
		}
		p.Desired += shown[i].cost(c, len(shown[i].ladder))
	}

	left := r.Bandwidth
	raise := func(choice *Choice) bool {
		if choice.steps == len(choice.ladder) {
			return false
		}
		c := &candidates[choice.Candidate]
		more := choice.cost(c, choice.steps+1) - choice.cost(c, choice.steps)
		if more > left {
			return false
		}
		left -= more
		choice.steps++
		return true
	}
	for round := range video.MaxLayers {
		for i := range shown {
			raise(shown[i])
		}
		for round == 0 && len(shown) > 0 && r.StageHeight > 0 && raise(shown[0]) {
		}
	}

	for i := range shown {
		shown[i].settle(&candidates[shown[i].Candidate])
		p.Starved = p.Starved || shown[i].steps == 0 && len(shown[i].ladder) > 0
	}
	return p
}

// rank leaves out the receiver's own sources, and those that it cannot decode.
func rank(candidates []Candidate, r Receiver) (choices []Choice) {
	for i := range candidates {
		if c := &candidates[i]; c.Participant != r.Participant && codecFor(c, r) != 0 {
			choices = append(choices, Choice{Candidate: i, Wanted: Paused, Layer: Paused})
		}
	}
	class := func(c Choice) int {
		switch source := candidates[c.Candidate].Source; {
		case source == r.Pinned:
			return 0
		case source.Kind == video.Screen:
			return 1
		}
		return 2
	}
	slices.SortStableFunc(choices, func(a, b Choice) int { return class(a) - class(b) })
	return choices
}

func codecFor(c *Candidate, r Receiver) video.Codec {
	for _, codec := range r.Codecs {
		if slices.ContainsFunc(c.Layers, func(l Layer) bool { return l.Codec == codec }) {
			return codec
		}
	}
	return 0
}

// ladder ends with the first layer that fills the tile when it is enlarged by a third.
func ladder(c *Candidate, r Receiver, first bool) (layers []int) {
	if c.Limit == NoVideo || c.Limit == OneSource && !first {
		return nil
	}
	height, codec := r.Height, codecFor(c, r)
	if first {
		height = max(height, r.StageHeight)
	}
	for i, l := range c.Layers {
		if l.Codec != codec {
			continue
		}
		layers = append(layers, i)
		if c.Limit != Unlimited || l.Height*4/3 >= height {
			break
		}
	}
	return layers
}

// cost is the highest bitrate of the first steps, because any of them may have to stand in for the last.
func (choice *Choice) cost(c *Candidate, steps int) (bitrate int) {
	for _, layer := range choice.ladder[:steps] {
		bitrate = max(bitrate, c.Layers[layer].Bitrate)
	}
	return bitrate
}

func (choice *Choice) settle(c *Candidate) {
	for i, layer := range choice.ladder[:choice.steps] {
		choice.Wanted = layer
		if i == 0 || c.Layers[layer].Live {
			choice.Layer = layer
		}
	}
}
