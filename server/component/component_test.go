package component

import (
	"context"
	"errors"
	"slices"
	"strings"
	"testing"

	"github.com/hashicorp/go-hclog"

	"github.com/conclave-voice/conclave/internal/contain"
)

func TestComponentsStopInReverseOrder(t *testing.T) {
	ctx, cancel := context.WithCancel(t.Context())
	var stopped []string
	wait := func(name string) Component {
		return Component{Name: name, Run: func(ctx context.Context) error {
			<-ctx.Done()
			stopped = append(stopped, name) // one after the other, so no lock
			return ctx.Err()
		}}
	}
	cancel()
	if err := (List{wait("store"), wait("calls"), wait("sip")}).Run(ctx, hclog.NewNullLogger()); err != nil {
		t.Error(err)
	}
	if want := []string{"sip", "calls", "store"}; !slices.Equal(stopped, want) {
		t.Errorf("stopped %v, want %v", stopped, want)
	}
}

func TestOneComponentFailingStopsAll(t *testing.T) {
	broken := errors.New("broken")
	for want, ends := range map[error]func() error{
		broken: func() error { return broken }, errEnded: func() error { return nil }, contain.ErrPanic: func() error { panic("planted") },
	} {
		var log strings.Builder
		err := List{
			{Name: "well", Run: func(ctx context.Context) error { <-ctx.Done(); return nil }},
			{Name: "ill", Run: func(context.Context) error { return ends() }},
		}.Run(t.Context(), hclog.New(&hclog.LoggerOptions{Output: &log}))
		if !errors.Is(err, want) || !strings.HasPrefix(err.Error(), "ill: "+want.Error()) {
			t.Error(err)
		}
		if !strings.Contains(log.String(), err.Error()) {
			t.Errorf("the log does not say why: %s", log.String())
		}
	}
}
