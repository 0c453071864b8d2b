package peers

import (
	"context"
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

func TestABatchReachesTheFocusAsOneCommand(t *testing.T) {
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
	if err := (remote{client, store.Place{Site: "a", Node: "focus"}}).Do(t.Context(), batch); err != nil {
		t.Fatal(err)
	}
	if got := <-focus.commands; !reflect.DeepEqual(got, batch) || len(focus.commands) > 0 {
		t.Errorf("the focus got %+v and %d more commands, want only %+v", got, len(focus.commands), batch)
	}
}
