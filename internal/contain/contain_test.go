package contain

import (
	"bytes"
	"errors"
	"io"
	"strings"
	"testing"

	"github.com/hashicorp/go-hclog"
	"github.com/prometheus/client_golang/prometheus"
)

func TestAPanicIsAnErrorThatIsLoggedAndCounted(t *testing.T) {
	var out bytes.Buffer
	log := hclog.New(&hclog.LoggerOptions{Output: &out})
	before := counted(t)
	err := Do("test", log, func() error { return misread(nil) })
	if !errors.Is(err, ErrPanic) || !strings.Contains(err.Error(), "out of range") {
		t.Errorf("the error is %v", err)
	}
	if n := counted(t) - before; n != 1 {
		t.Errorf("%v panics were counted", n)
	}
	for _, want := range []string{"index out of range", "misread", "part=test"} {
		if !strings.Contains(out.String(), want) {
			t.Errorf("the log does not have %q: %s", want, out.String())
		}
	}
	if err := Do("test", log, func() error { return io.EOF }); err != io.EOF {
		t.Errorf("an error came back as %v", err)
	}
}

// counted returns the number of panics.
func counted(t *testing.T) (n float64) {
	t.Helper()
	r := prometheus.NewRegistry()
	r.MustRegister(Panics())
	families, err := r.Gather()
	if err != nil {
		t.Fatal(err)
	}
	for _, f := range families {
		for _, m := range f.GetMetric() {
			n += m.GetCounter().GetValue()
		}
	}
	return n
}

// misread panics with an index out of range.
func misread(list []error) error { return list[len(list)+1] }

func TestDoCostsNoMemory(t *testing.T) {
	sum := 0
	if n := testing.AllocsPerRun(100, func() { _ = Do("test", nil, func() error { sum++; return nil }) }); n != 0 {
		t.Errorf("%v allocations", n)
	}
}
