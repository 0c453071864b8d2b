package scenario

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/conclave-voice/conclave/testenv/wan"
)

// Fault is one injected fault. The menu defines which fields apply.
type Fault struct {
	Kind Kind
	// On lists the targets. For a link these are its two ends, or one place that loses all its links. Nodes are given by name, by site, or
	// by their role in a room, such as "focus of red": see [PartOf].
	On      []string
	OneWay  bool           // of a link: only from the first place to the second
	Only    string         // of a link: this class of packets, as the lab names them; empty: all
	Every   time.Duration  // of Flap: a cut and the calm after it
	Does    wan.Impairment // of Impair
	NewDisk bool           // nodes come back without their data

	To       float64       // of Starve: the share of the time that a node has left to run in, 0 to 1
	Ahead    time.Duration // for Clock: the offset; negative: behind
	Drift    float64       // of Clock: seconds that it gains in each
	Slow     time.Duration // of Disk and Trouble: added latency
	Full     bool          // of Disk: there is no room left
	ReadOnly bool          // of Disk: what is written fails
	Failing  bool          // for Disk: fsync fails; for Names: each query fails
	Silent   bool          // of Names: queries get no answer
	Refuse   bool          // of Trouble: connections break, and new ones are refused
	Conflict float64       // of Trouble: the share of transactions with a serialization failure
	Doubt    float64       // of Trouble: the share of commits that are done and never answered

	After    time.Duration // of Promote: from the primary's death to the promotion
	Snapshot bool          // of Restore: the files are copied back, and the timeline is the backup's
	Dump     bool          // of Restore: by pg_restore
}

// A node's roles in a room. They are resolved when the fault begins.
const (
	Focus     = "focus"     // it hosts the room's conference
	Neighbour = "neighbour" // it does not, and is of the same site
)

// PartOf parses a target such as "focus of red". part is empty for other targets.
func PartOf(target string) (part, room string) {
	part, room, found := strings.Cut(target, " of ")
	if !found {
		return "", ""
	}
	return part, room
}

// String returns the form that [ParseFault] reads.
func (f Fault) String() string {
	between := " "
	if f.OneWay {
		between = " to "
	}
	text := strings.TrimSpace(string(f.Kind) + " " + strings.Join(f.On, between))
	for _, o := range f.Kind.entry().knows {
		if phrase := o.write(f); phrase != "" {
			text += ", " + phrase
		}
	}
	return text
}

// ParseFault parses a fault, such as "cut a b, only rtp". [Scenario.Validate] checks that its places and nodes exist.
func ParseFault(text string) (Fault, error) {
	phrases := strings.Split(text, ",")
	words := strings.Fields(phrases[0])
	if len(words) == 0 {
		return Fault{}, fmt.Errorf("nothing is broken: begin with one of %s", strings.Join(kinds(), ", "))
	}
	if name := strings.Fields(string(OldPrimary)); slices.Equal(words[:min(len(name), len(words))], name) {
		words = slices.Replace(words, 0, len(name), string(OldPrimary))
	}
	f := Fault{Kind: Kind(words[0])}
	entry := f.Kind.entry()
	if entry.Kind == "" {
		return f, fmt.Errorf("%q is not in the fault menu: begin with one of %s", words[0], strings.Join(kinds(), ", "))
	}
	if err := f.readTargets(entry, words[1:]); err != nil {
		return f, fmt.Errorf("%w; write it like this: %s", err, entry.Write)
	}
	for _, phrase := range phrases[1:] {
		if err := f.readOption(entry, strings.TrimSpace(phrase)); err != nil {
			return f, fmt.Errorf("%w; write it like this: %s", err, entry.Write)
		}
	}
	return f, f.complete()
}

func (f *Fault) readTargets(e Entry, words []string) error {
	if (e.Takes == Links || e.Takes == Pair) && len(words) == 3 && words[1] == "to" {
		f.OneWay, words = true, []string{words[0], words[2]}
	}
	for i := 0; i < len(words); i++ {
		if e.Takes == Nodes && (words[i] == Focus || words[i] == Neighbour) {
			if i+2 >= len(words) || words[i+1] != "of" {
				return fmt.Errorf("%q of which room?", words[i])
			}
			f.On = append(f.On, strings.Join(words[i:i+3], " "))
			i += 2
			continue
		}
		f.On = append(f.On, words[i])
	}
	switch n := len(f.On); {
	case e.Takes == Cluster && n > 0:
		return fmt.Errorf("%s is done to the whole cluster, and %q is too much", f.Kind, f.On[0])
	case e.Takes == Pair && n != 2:
		return fmt.Errorf("%s is done to what is between two nodes of a site: name both", f.Kind)
	case e.Takes == Links && n != 1 && n != 2:
		return fmt.Errorf("%s is done to a link: name its two ends, or one place that loses all its links", f.Kind)
	case e.Takes == Whole && n != 1:
		return fmt.Errorf("%s is done to one site or node", f.Kind)
	case e.Takes != Cluster && e.Takes != Some && n == 0:
		return fmt.Errorf("%s what?", f.Kind)
	}
	return nil
}

func (f *Fault) readOption(e Entry, phrase string) error {
	var wrong error
	for _, o := range e.knows {
		is, err := o.read(f, phrase)
		if is && err == nil {
			return nil
		}
		if err != nil {
			wrong = err
		}
	}
	if wrong == nil {
		wrong = fmt.Errorf("%s has no %q", f.Kind, phrase)
	}
	return wrong
}

// complete returns an error if a required value is missing.
func (f *Fault) complete() error {
	switch {
	case f.Kind == Flap && f.Every < 2*shortestFlap:
		return fmt.Errorf("flap %s: say how often, %v or more, as in: flap a b, every 4s", strings.Join(f.On, " "), 2*shortestFlap)
	case f.Snapshot && f.Dump:
		return fmt.Errorf("%s: write either snapshot or dump", f)
	case f.After < 0:
		return fmt.Errorf("%s: a time cannot be negative", f)
	case f.Kind.entry().must && !strings.Contains(f.String(), ","):
		return fmt.Errorf("%s: say how, as in: %s", f, f.Kind.entry().Write)
	}
	if err := f.Does.Validate(); err != nil {
		return fmt.Errorf("%s: %w", f, err)
	}
	return nil
}

// shortestFlap is a time in which a packet can still pass.
const shortestFlap = 50 * time.Millisecond
