package scenario

import (
	"cmp"
	"errors"
	"fmt"
	"strconv"
	"strings"
	"time"

	"go.yaml.in/yaml/v4"

	"github.com/conclave-voice/conclave/chaos/document"
	"github.com/conclave-voice/conclave/testenv/endpoint"
)

// Traffic is the load of a scenario: short, silent calls at a fixed rate, however slowly the system takes them.
// The zero value is no load.
type Traffic struct {
	Rate  float64       // calls a second at each site
	Rooms int           // that the calls are spread over; their homes are spread over the sites
	Stay  time.Duration // from the answer to the BYE
	Via   []Access      // that each site's calls use in turn; empty: the zero Access
}

const (
	// longestLoadStay is below the time after which nodes release a caller who sends no RTP.
	longestLoadStay = 30 * time.Second
	maxLoadRate     = 1000
	// maxLoadCalls bounds memory and the report, which has every call.
	maxLoadCalls = 1_000_000
)

// HasLoad reports whether the scenario has a load.
func (s Scenario) HasLoad() bool { return !s.Load.isZero() }

func (t Traffic) isZero() bool { return t.Rate == 0 && t.Rooms == 0 && t.Stay == 0 && len(t.Via) == 0 }

func readLoad(r *document.Reader, n *yaml.Node, t *Traffic) {
	r.Keys(n, "rate: 20", map[string]func(*yaml.Node){
		"rate":  document.Scalar(r, &t.Rate, number),
		"rooms": document.Scalar(r, &t.Rooms, strconv.Atoi),
		"stay":  document.Scalar(r, &t.Stay, duration),
		"via": func(n *yaml.Node) {
			r.List(n, func(item *yaml.Node) {
				a, err := parseAccess(strings.Fields("via " + item.Value))
				r.Fail(item, err)
				t.Via = append(t.Via, a)
			})
		},
	})
	if !r.Failed() && t.isZero() {
		r.Fail(n, errLoadIncomplete)
	}
}

var errLoadIncomplete = errors.New("a load needs rate, rooms and stay, as in: load: {rate: 20, rooms: 100, stay: 3s}")

func (s Scenario) checkLoad() error {
	t := s.Load
	switch calls := t.Rate * s.Lasts.Seconds() * float64(len(s.Sites)); {
	case !s.HasLoad():
		return nil
	case t.Rate <= 0 || t.Rooms == 0 || t.Stay <= 0:
		return errLoadIncomplete
	case t.Rooms < 0 || t.Rooms > maxRooms:
		return fmt.Errorf("the load has %d rooms: write 1 to %d", t.Rooms, maxRooms)
	case t.Stay > longestLoadStay:
		return fmt.Errorf("load calls send no audio, so nodes would release them: let them stay at most %s", Duration(longestLoadStay))
	case t.Rate > maxLoadRate || calls > maxLoadCalls:
		return fmt.Errorf("the load is too high: write a rate of at most %d, and make at most %d calls in all", maxLoadRate, maxLoadCalls)
	}
	for _, a := range t.Via {
		if err := s.checkAccess(a); err != nil {
			return err
		}
	}
	return nil
}

func (t Traffic) String() string {
	text := fmt.Sprintf("{rate: %s, rooms: %d, stay: %s", strconv.FormatFloat(t.Rate, 'g', -1, 64), t.Rooms, Duration(t.Stay))
	var mix []string
	for _, a := range t.Via {
		mix = append(mix, string(cmp.Or(a.Via, endpoint.UDP))+Access{From: a.From}.String())
	}
	if mix != nil {
		text += ", via: [" + strings.Join(mix, ", ") + "]"
	}
	return text + "}"
}
