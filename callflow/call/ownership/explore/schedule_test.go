package explore

import (
	"fmt"
	"iter"
	"regexp"
	"slices"
	"strings"
	"time"
)

// condition is a set of things that are wrong at one moment.
type condition uint32

const (
	a1Down condition = 1 << iota
	a2Down
	bDown
	a1Stalled
	a2Stalled
	bStalled
	a1LosesSite
	a2LosesSite
	a1LosesLink
	a2LosesLink
	aLosesPhone
	requestsLost
	requestsLate
	responsesLost
	muted
	onHold
	hungUp
	a1Drains
	evacuated

	linkCut = a1LosesLink | a2LosesLink
	badSIP  = requestsLost | requestsLate | responsesLost
)

type faultKind struct {
	name string
	sets condition
	ends bool
}

var faultKinds = []faultKind{
	{"a1 dies", a1Down, false},
	{"a2 dies", a2Down, false},
	{"site a dies", a1Down | a2Down, false},
	{"site a is down", a1Down | a2Down, true},
	{"b is down", bDown, true},
	{"a1 stalls", a1Stalled, true},
	{"a2 stalls", a2Stalled, true},
	{"site a stalls", a1Stalled | a2Stalled, true},
	{"b stalls", bStalled, true},
	{"a1 loses its site", a1LosesSite, true},
	{"a2 loses its site", a2LosesSite, true},
	{"a1 reaches only the phone", a1LosesSite | a1LosesLink, true},
	{"the link is cut", linkCut, true},
	{"site a reaches nobody", linkCut | aLosesPhone, true},
	{"requests are lost", requestsLost, true},
	{"requests are late", requestsLate, true},
	{"responses are lost", responsesLost, true},
	{"the phone sends no RTP", muted, true},
	{"the phone holds", onHold, true},
	{"the phone hangs up", hungUp, false},
	{"a1 drains", a1Drains, false},
	{"site a is evacuated", evacuated, false},
}

// durations lie on both sides of the timeouts: of a stall and a node's failure, of a lapse, and of a site's loss.
var durations = []time.Duration{2 * time.Second, 5 * time.Second, 20 * time.Second}

type fault struct {
	*faultKind
	at, lasts time.Duration
}

func (f fault) String() string {
	if f.ends {
		return fmt.Sprintf("%v %s for %v", f.at, f.name, f.lasts)
	}
	return fmt.Sprintf("%v %s", f.at, f.name)
}

type schedule struct {
	phone  phoneKind
	faults []fault
}

func (s schedule) String() string {
	var faults []string
	for _, f := range s.faults {
		faults = append(faults, f.String())
	}
	return string(s.phone) + ": " + strings.Join(faults, ", ")
}

var faultText = regexp.MustCompile(`^(\S+) (.*?)(?: for (\S+))?$`)

// parseSchedule reverses String.
func parseSchedule(text string) (schedule, error) {
	phone, faults, _ := strings.Cut(text, ": ")
	s := schedule{phone: phoneKind(phone)}
	for part := range strings.SplitSeq(faults, ", ") {
		for i, kind := range faultKinds {
			if m := faultText.FindStringSubmatch(part); m != nil && m[2] == kind.name {
				at, _ := time.ParseDuration(m[1]) // the comparison below finds an error
				lasts, _ := time.ParseDuration(m[3])
				s.faults = append(s.faults, fault{&faultKinds[i], at, lasts})
			}
		}
	}
	if s.String() != text || !slices.Contains(phoneKinds, s.phone) {
		return s, fmt.Errorf("%q is no schedule; copy one from a failure", text)
	}
	return s, nil
}

func (s schedule) conditionAt(now time.Duration) (c condition) {
	for _, f := range s.faults {
		if now >= f.at && (!f.ends || now < f.at+f.lasts) {
			c |= f.sets
		}
	}
	return c
}

// all returns the conditions that hold at any time.
func (s schedule) all() (c condition) {
	for _, f := range s.faults {
		c |= f.sets
	}
	return c
}

// end returns the time of the last change.
func (s schedule) end() (end time.Duration) {
	for _, f := range s.faults {
		end = max(end, f.at+f.lasts)
	}
	return end
}

// space is a set of schedules: each phone with each sequence of up to depth faults, where one begins a gap after the last.
type space struct {
	depth           int
	gaps, durations []time.Duration
}

// schedules yields the shorter ones first.
func (sp space) schedules(yield func(schedule) bool) {
	for length := 1; length <= sp.depth; length++ {
		for faults := range sp.sequences(length) {
			for _, phone := range phoneKinds {
				if !yield(schedule{phone, faults}) {
					return
				}
			}
		}
	}
}

func (sp space) sequences(length int) iter.Seq[[]fault] {
	return func(yield func([]fault) bool) {
		if length == 0 {
			yield(nil)
			return
		}
		for before := range sp.sequences(length - 1) {
			for _, f := range sp.faultsAfter(before) {
				if !yield(append(slices.Clip(before), f)) {
					return
				}
			}
		}
	}
}

func (sp space) faultsAfter(before []fault) (list []fault) {
	last, gaps := time.Duration(0), []time.Duration{0}
	if len(before) > 0 {
		last, gaps = before[len(before)-1].at, sp.gaps
	}
	for i, kind := range faultKinds {
		durations := []time.Duration{0}
		if kind.ends {
			durations = sp.durations
		}
		for _, gap := range gaps {
			for _, lasts := range durations {
				list = append(list, fault{&faultKinds[i], last + gap, lasts})
			}
		}
	}
	return list
}
