package clustering

import (
	"maps"
	"path/filepath"
	"reflect"
	"slices"
	"testing"
	"time"

	"github.com/hashicorp/go-hclog"
	"github.com/jonboulle/clockwork"

	"github.com/conclave-voice/conclave/callflow/app/park"
	"github.com/conclave-voice/conclave/callflow/app/pickup"
	"github.com/conclave-voice/conclave/callflow/events"
	"github.com/conclave-voice/conclave/callflow/nodetls"
	"github.com/conclave-voice/conclave/callflow/registrar"
	"github.com/conclave-voice/conclave/callflow/tunnel"
	"github.com/conclave-voice/conclave/cluster/certs"
	"github.com/conclave-voice/conclave/cluster/trust"
	"github.com/conclave-voice/conclave/media/link"
	"github.com/conclave-voice/conclave/store"
	"github.com/conclave-voice/conclave/testenv/loopback"
	"github.com/conclave-voice/conclave/testenv/wiretest"
)

type noPhones struct{ Phones }

func (noPhones) Bindings() *registrar.Table { return nil }

// The requests and responses of all RPC methods that a node serves keep their JSON.
func TestRPCWireFormat(t *testing.T) {
	authority, dir := filepath.Join(t.TempDir(), "authority"), filepath.Join(t.TempDir(), "a1")
	if err := certs.Init(authority, "test", time.Now()); err != nil {
		t.Fatal(err)
	}
	if err := certs.Add(authority, dir, certs.Identity{Site: "a", Node: "a1"}, time.Now()); err != nil {
		t.Fatal(err)
	}
	clock, logger := clockwork.NewRealClock(), hclog.NewNullLogger()
	config := Config{Dir: dir, DataDir: t.TempDir(), Address: loopback.Address(loopback.Ports(t, Ports)),
		Role: "all", Timing: DefaultTiming()}
	c, err := Open(config, store.NodeRun{Place: store.Place{Site: "a", Node: "a1"}, Incarnation: 1}, nil, clock, logger)
	if err != nil {
		t.Fatal(err)
	}
	defer c.Close()
	c.ServeMixing(nil, &link.Hub{})
	c.Serve(nil, nil, nil)
	c.ServeRecordings(nil)
	c.ServeCaptions(nil)
	c.Copying().Serve(nil, nil)
	c.ShareGuesses(nil)
	c.SharePhones(noPhones{})
	c.ShareCalls(nil)
	c.ShareClients(new(tunnel.Hub))
	c.ShareEvents(events.New(events.Config{Site: "a", Keep: events.DefaultKeep, Clock: clock, Logger: logger}))
	c.Leasing().Serve(nil)
	c.CallUsage().Serve(nil)
	c.Office().Replicator(nil, nil)
	c.Office().ServePhones(nil)
	new(park.Application).Join(park.Cluster{}, c.server)
	new(pickup.Application).Join(pickup.Cluster{}, c.server)
	c.Office().ServeClips(nil)

	types := map[string]reflect.Type{}
	for method, s := range c.server.Signatures() {
		types[method+" request"], types[method+" response"] = s.Request, s.Response
	}
	wiretest.Check(t, "testdata/rpc.golden", types)
}

func TestRPCErrorCodes(t *testing.T) {
	wiretest.CheckLines(t, "testdata/codes.golden", slices.Sorted(maps.Keys(codes())))
}

// The files in the data directory keep their JSON.
func TestFileFormats(t *testing.T) {
	wiretest.Check(t, "testdata/files.golden", map[string]reflect.Type{
		"tls-peers.json": reflect.TypeFor[nodetls.Pins](),
		"tokened.json":   reflect.TypeFor[trust.TokenSenders](),
		"database.json":  reflect.TypeFor[store.Generation](),
	})
}
