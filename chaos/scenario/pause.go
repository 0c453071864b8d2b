package scenario

import (
	"errors"
	"fmt"
	"strconv"
	"strings"
	"time"

	"go.yaml.in/yaml/v4"

	"github.com/conclave-voice/conclave/chaos/document"
)

// Pause is a time for which one caller mutes itself by *6, or holds its call.
type Pause struct {
	At, For time.Duration // as those of a Step
	Caller  int           // from 1 on, in the order of Room.Callers
	Hold    bool
}

// String is the pause as a scenario has it: "at 10s for 5s: caller 3 mutes".
func (p Pause) String() string {
	does := "mutes"
	if p.Hold {
		does = "holds"
	}
	return fmt.Sprintf("%s: caller %d %s", Step{At: p.At, For: p.For}.when(), p.Caller, does)
}

const pauseExample = "- at 10s for 5s: caller 3 mutes"

func readPauses(r *document.Reader, n *yaml.Node, to *[]Pause) {
	r.List(n, func(item *yaml.Node) {
		r.Pairs(item, pauseExample, func(when, what *yaml.Node) {
			p, err := parsePause(when.Value, what.Value)
			r.Fail(when, err)
			*to = append(*to, p)
		})
	})
}

func parsePause(when, what string) (Pause, error) {
	wrong := errors.New("write when and for how long which caller mutes or holds, as in: " + pauseExample)
	step, err := parseWhen(when)
	words := strings.Fields(what)
	if err != nil || step.For == 0 || step.Aim.Verb != "" || len(words) != 3 || words[0] != "caller" || words[2] != "mutes" && words[2] != "holds" {
		return Pause{}, wrong
	}
	caller, err := strconv.Atoi(words[1])
	if err != nil {
		return Pause{}, wrong
	}
	return Pause{At: step.At, For: step.For, Caller: caller, Hold: words[2] == "holds"}, nil
}

// shortestPause is time enough to press two keys.
const shortestPause = time.Second

func (s Scenario) checkPauses(r Room) error {
	if len(r.Pauses) > 0 && (r.Longest > 0 || r.Mute > 0) {
		return errors.New("callers who make pauses stay until the end, and are heard between them: leave out stay and mute")
	}
	callers := 0
	for _, party := range r.Callers {
		callers += party.Count
	}
	free := map[int]time.Duration{} // from when on each caller may make its next one
	for _, p := range r.Pauses {
		switch {
		case p.Caller < 1 || p.Caller > callers:
			return fmt.Errorf("%q: the room's callers are 1 to %d", p, callers)
		case p.At < r.From || p.At+p.For >= s.Lasts:
			return fmt.Errorf("%q: the caller is there only from %s to %s", p, Duration(r.From), Duration(s.Lasts))
		case p.For < shortestPause || p.At < free[p.Caller]:
			return fmt.Errorf("%q: write a caller's pauses in order, each at least %s long and as far from the one before", p, Duration(shortestPause))
		}
		free[p.Caller] = p.At + p.For + shortestPause
	}
	return nil
}
