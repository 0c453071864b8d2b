package peers

import (
	"context"
	"errors"
	"net"
	"reflect"
	"testing"

	"github.com/hashicorp/go-hclog"

	"github.com/conclave-voice/conclave/cluster/certs"
	"github.com/conclave-voice/conclave/cluster/rpc"
	"github.com/conclave-voice/conclave/conference"
	"github.com/conclave-voice/conclave/store"
)

// commanded is a node that passes its commands on to a channel.
type commanded struct {
	Conferences
	commands chan conference.Command
}

func (c commanded) Do(_ context.Context, k conference.Command) error {
	c.commands <- k
	return nil
}

// A command without an answer would be retried, and hold up the page's other commands.
func TestOlderNodesGetNoHandsOrStatus(t *testing.T) {
	client := &Client{HandsAndStatus: func() bool { return false }}
	for _, verb := range []conference.Verb{conference.LowerHands, conference.ReportStatus} {
		if err := client.Command(t.Context(), store.Place{}, "ann", conference.Command{Verb: verb}); !errors.Is(err, conference.ErrOldNode) {
			t.Errorf("%s: %v", verb, err)
		}
	}
}

func TestBatchesAreSplitForOlderNodes(t *testing.T) {
	bundle, focus := authority(t), commanded{commands: make(chan conference.Command, 2)}
	server := rpc.NewServer(Codes(), hclog.NewNullLogger())
	ServeConferences(server, focus, users{})
	address, stop := serve(t, server, bundle("focus"))
	defer stop()
	connections := rpc.NewClient(bundle("asks"), func(certs.Identity) (string, bool) { return address, true }, Codes(), &net.Dialer{})
	defer connections.Close()
	client := NewClient("test", connections, fakeDirectory{})

	by := conference.By{API: "operator"}
	batch := conference.AllOrNothing("c", conference.Command{Verb: conference.Lock, On: true}, conference.Command{Verb: conference.MuteAll})
	batch.By = by
	for upgraded, want := range map[bool][]conference.Command{
		true:  {batch},
		false: {{Verb: conference.Lock, Conference: "c", On: true, By: by}, {Verb: conference.MuteAll, Conference: "c", By: by}},
	} {
		client.Batches = func() bool { return upgraded }
		if err := (remote{client, store.Place{Site: "a", Node: "focus"}}).Do(t.Context(), batch); err != nil {
			t.Fatal(err)
		}
		var got []conference.Command
		for len(focus.commands) > 0 {
			got = append(got, <-focus.commands)
		}
		if !reflect.DeepEqual(got, want) {
			t.Errorf("all upgraded: %t: got %+v", upgraded, got)
		}
	}
}
