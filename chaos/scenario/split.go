package scenario

import (
	"errors"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/conclave-voice/conclave/chaos/history"
)

// places reads "main, room 1, hears es, interprets es".
func places(text string) (list []history.Place, err error) {
	for item := range strings.SplitSeq(text, ",") {
		var p history.Place
		switch kind, which, _ := strings.Cut(strings.TrimSpace(item), " "); kind {
		case "room":
			p.Room, _ = strconv.Atoi(which)
		case "hears", "interprets":
			p.Language, p.Interprets = which, kind == "interprets"
		}
		if p.Room < 0 || p.String() != strings.TrimSpace(item) {
			return nil, fmt.Errorf("%q: write a place for each caller, as in: main, room 1, hears es, interprets es", item)
		}
		list = append(list, p)
	}
	return list, nil
}

func placesText(list []history.Place) string {
	var texts []string
	for _, p := range list {
		texts = append(texts, p.String())
	}
	return strings.Join(texts, ", ")
}

// BreakoutRooms returns the number of breakout rooms that the room's places need.
func (r Room) BreakoutRooms() (n int) {
	for _, p := range r.Places {
		n = max(n, p.Room)
	}
	return n
}

// Languages returns the language channels that they need.
func (r Room) Languages() (list []string) {
	for _, p := range r.Places {
		if p.Language != "" && !slices.Contains(list, p.Language) {
			list = append(list, p.Language)
		}
	}
	return list
}

func (s Scenario) checkSplit(r Room) error {
	if r.Split == 0 && len(r.Places) == 0 {
		return nil
	}
	callers := 0
	for _, party := range r.Callers {
		callers += party.Count
	}
	switch {
	case len(r.Places) != callers:
		return fmt.Errorf("it has %d callers and %d places: write one for each", callers, len(r.Places))
	case r.Split <= r.From || r.Split >= s.Lasts:
		return errors.New("callers take their places while they are there: write when (split)")
	case r.Longest > 0 || r.Mute > 0 || r.Private > 0 || len(r.Pauses) > 0:
		return errors.New("callers who take places talk there until the end: leave out stay, mute, private and pauses")
	}
	for i, p := range r.Places {
		if p.Interprets && slices.Contains(r.Places[:i], p) {
			return fmt.Errorf("two callers interpret into %s, and the second would mute the first: leave one out", p.Language)
		}
	}
	return nil
}
