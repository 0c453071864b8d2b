package compare

import (
	"errors"
	"fmt"
	"net/netip"
	"slices"
	"strings"
	"testing"
	"time"

	"go.uber.org/goleak"

	"github.com/conclave-voice/conclave/testenv"
	"github.com/conclave-voice/conclave/testenv/load"
	"github.com/conclave-voice/conclave/testenv/loopback"
	"github.com/conclave-voice/conclave/testenv/node"
	"github.com/conclave-voice/conclave/testenv/tools"
)

func TestMain(m *testing.M) { goleak.VerifyTestMain(m) }

func TestSearchFindsTheLimit(t *testing.T) {
	for _, limit := range []int{60, 200, 399, 400, 700, 1500, 3000} {
		s := DefaultOptions().Burst
		for range s.Trials {
			callers := s.next()
			s.record(callers, callers <= limit)
		}
		if s.passed > limit || float64(s.passed)*tolerance < float64(limit) {
			t.Errorf("a node that admits %d callers is found to admit %d", limit, s.passed)
		}
	}
}

func TestVerdicts(t *testing.T) {
	for name, c := range map[string]struct {
		figure        figure
		before, after []float64 // nil: the load fails
		want          string
	}{
		"more CPU":                {callCPU, []float64{10, 11, 10}, []float64{14, 13, 15}, worse},
		"less CPU":                {callCPU, []float64{14, 13, 15}, []float64{10, 11, 10}, "better"},
		"within the tolerance":    {callCPU, []float64{10, 10, 10}, []float64{11, 11, 11}, "same"},
		"overlapping rounds":      {callCPU, []float64{10, 14, 10}, []float64{13, 13, 13}, "same"},
		"a smaller burst":         {largestBurst, []float64{700}, []float64{400}, worse},
		"a larger burst":          {largestBurst, []float64{400}, []float64{700}, "better"},
		"the new build fails":     {registerCPU, []float64{50}, nil, worse},
		"the old build lacks it":  {registerCPU, nil, []float64{50}, ""},
		"nobody gets in any more": {largestBurst, []float64{400}, []float64{0}, worse},
	} {
		r := newReport()
		for build, values := range [][]float64{c.before, c.after} {
			if values == nil {
				r.add(build, []figure{c.figure}, nil, errors.New("refused"))
			}
			for _, v := range values {
				r.add(build, []figure{c.figure}, []float64{v}, nil)
			}
		}
		if got := r.verdict(c.figure); got != c.want || slices.Contains(r.Worse(), c.figure.name) != (c.want == worse) {
			t.Errorf("%s: got %q, want %q; worse: %q", name, got, c.want, r.Worse())
		}
	}
}

// Small loads on a real node, beside a program that does not start.
func TestRun(t *testing.T) {
	testenv.Long(t)
	tools.Need(t, tools.FFmpeg)
	local, port, rtp := netip.MustParseAddr("127.0.0.1"), uint16(loopback.Ports(t, 4)), loopback.Ports(t, 100)
	broken := load.TargetOptions{Program: "false", CPU: -1, SIP: netip.AddrPortFrom(local, port), HTTP: netip.AddrPortFrom(local, port+2),
		RTP: fmt.Sprintf("%d-%d", rtp, rtp+99)}
	working := broken
	working.Program = node.WithoutRace(t)
	var out strings.Builder
	r, err := Run(t.Context(), Options{Builds: [2]load.TargetOptions{broken, working}, Rounds: 1, Callers: 8, Hold: 2 * time.Second,
		Phones: 500, Burst: Search{First: 4, Trials: 2}, Progress: &out})
	if err != nil {
		t.Fatal(err)
	}
	if err := r.Write(&out); err != nil {
		t.Fatal(err)
	}
	for _, f := range figures {
		if before, after := r.rows[f][0], r.rows[f][1]; before.valid() || !after.valid() || after.median() <= 0 {
			t.Errorf("%s: %v and %v", f.name, before, after)
		}
	}
	if burst := r.rows[largestBurst][1]; !slices.Equal(burst.values, []float64{8}) || !strings.Contains(out.String(), "the node exited") {
		t.Errorf("want a burst of 8 callers, and the reason of the failures:\n%s", &out)
	}
}
