package selection

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/conclave-voice/conclave/media/video"
)

func camera(id string) Candidate {
	layer := func(c video.Codec, height, bitrate int) Layer {
		return Layer{video.Layer{Codec: c, Height: height, Bitrate: bitrate}, true}
	}
	return Candidate{Source: video.Source{Participant: id}, Layers: []Layer{
		layer(video.VP8, 180, 100), layer(video.VP8, 360, 400), layer(video.VP8, 720, 1200), layer(video.H264, 360, 300),
	}}
}

func TestSelect(t *testing.T) {
	limit := func(l Limit) func([]Candidate, *Receiver) {
		return func(list []Candidate, _ *Receiver) {
			for i := range list {
				list[i].Limit = l
			}
		}
	}
	for name, c := range map[string]struct {
		change func([]Candidate, *Receiver)
		want   string
	}{
		"grid":            {func([]Candidate, *Receiver) {}, "a1 b1 c1"},
		"small tiles":     {func(_ []Candidate, r *Receiver) { r.Height = 200 }, "a0 b0 c0"},
		"last-N":          {func(_ []Candidate, r *Receiver) { r.Tiles = 2 }, "a1 b1 c-1"},
		"second page":     {func(l []Candidate, r *Receiver) { r.Tiles, r.Page = 1, []video.Source{l[3].Source} }, "a-1 b-1 c1"},
		"negative N":      {func(_ []Candidate, r *Receiver) { r.Tiles = -1 }, "a-1 b-1 c-1"},
		"in turns":        {func(_ []Candidate, r *Receiver) { r.Bandwidth = 900 }, "a1 b1 c0"},
		"weak":            {func(_ []Candidate, r *Receiver) { r.Bandwidth = 250 }, "a0 b0 c-1"},
		"stage first":     {func(_ []Candidate, r *Receiver) { r.Bandwidth, r.StageHeight = 1400, 700 }, "a2 b0 c0"},
		"screen":          {func(l []Candidate, _ *Receiver) { l[3].Kind = video.Screen }, "c1 a1 b1"},
		"pin over screen": {func(l []Candidate, r *Receiver) { l[3].Kind, r.Pinned = video.Screen, l[2].Source }, "b1 c1 a1"},
		"paused layer":    {func(l []Candidate, _ *Receiver) { l[1].Layers[1].Live = false }, "a0 b1 c1"},
		"H.264 only":      {func(l []Candidate, r *Receiver) { r.Codecs, l[1].Layers = r.Codecs[1:], l[1].Layers[:3] }, "b3 c3"},
		"small layers":    {limit(SmallLayers), "a0 b0 c0"},
		"one source":      {limit(OneSource), "a0 b-1 c-1"},
		"no video":        {limit(NoVideo), "a-1 b-1 c-1"},
	} {
		list := []Candidate{camera("self"), camera("a"), camera("b"), camera("c")}
		r := Receiver{View{Tiles: 9, Height: 360}, "self", []video.Codec{video.VP8, video.H264}, 10_000}
		c.change(list, &r)
		var got []string
		for _, choice := range Select(list, r).Choices {
			got = append(got, fmt.Sprint(list[choice.Candidate].Participant, choice.Layer))
		}
		if strings.Join(got, " ") != c.want {
			t.Errorf("%s: %v, want %s", name, got, c.want)
		}
	}
}

func TestDominantSpeaker(t *testing.T) {
	var s Speakers
	var now time.Duration
	for i, c := range []struct {
		tenths int
		voices []Voice
		want   string
	}{
		{20, []Voice{{"a", -20}}, "a"},
		{6, []Voice{{"b", -10}}, ""}, // a cough
		{20, []Voice{{"a", -20}, {"b", -18}}, ""},
		{20, nil, ""},
		{20, []Voice{{"b", -30}}, "b"},
		{20, []Voice{{"a", -20}, {"b", -30}}, "a"},
	} {
		got := ""
		for range c.tenths {
			now += 100 * time.Millisecond
			got += s.Observe(c.voices, now)
		}
		if got != c.want {
			t.Errorf("step %d: %q, want %q", i, got, c.want)
		}
	}
}

// A resource that carries only small layers is overloaded ever more rarely, and all video returns when it has recovered.
func TestGovernorBacksOff(t *testing.T) {
	var g Governor
	overloads := 0
	for now := time.Duration(0); now < 12*time.Minute; now += time.Second {
		overloaded := g.Limit() == Unlimited && now < 10*time.Minute
		g.Observe(overloaded, now)
		if overloaded {
			overloads++
		}
		if g.Limit() > SmallLayers {
			t.Fatalf("limit %d at %v", g.Limit(), now)
		}
	}
	if overloads > 12 || g.Limit() != Unlimited {
		t.Errorf("%d overloads, and limit %d in the end", overloads, g.Limit())
	}
}
