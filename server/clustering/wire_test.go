package clustering

import (
	"go/ast"
	gotypes "go/types"
	"maps"
	"os"
	"path/filepath"
	"reflect"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/hashicorp/go-hclog"
	"github.com/jonboulle/clockwork"

	"github.com/conclave-voice/conclave/callflow/browser/relay"
	"github.com/conclave-voice/conclave/callflow/events"
	"github.com/conclave-voice/conclave/callflow/focus/nodetls"
	"github.com/conclave-voice/conclave/callflow/registrar"
	"github.com/conclave-voice/conclave/callflow/registrar/history"
	"github.com/conclave-voice/conclave/callflow/registrar/phonerpc"
	"github.com/conclave-voice/conclave/callflow/standby"
	"github.com/conclave-voice/conclave/callflow/trunk/trend"
	"github.com/conclave-voice/conclave/cluster/certs"
	"github.com/conclave-voice/conclave/cluster/serviceaddress"
	"github.com/conclave-voice/conclave/jambonz/tunnel"
	"github.com/conclave-voice/conclave/media/link"
	"github.com/conclave-voice/conclave/office/mailbox/clips"
	"github.com/conclave-voice/conclave/office/park"
	"github.com/conclave-voice/conclave/office/pickup"
	"github.com/conclave-voice/conclave/sip/capture/ondemand"
	"github.com/conclave-voice/conclave/sites/coherence"
	"github.com/conclave-voice/conclave/sites/journalcopies"
	"github.com/conclave-voice/conclave/store"
	"github.com/conclave-voice/conclave/testenv/loopback"
	"github.com/conclave-voice/conclave/testenv/wiretest"
)

type noPhones struct{ phonerpc.Phones }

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
	users := struct{ Users }{}
	c.Serve(nil, nil, users)
	c.ServeVideo(nil)
	c.ServeRecordings(nil, users)
	c.ServeCaptions(nil)
	c.Copying().ChatFiles().Serve(nil)
	c.Copying().Serve(nil, nil, nil, users)
	c.ShareGuesses(nil)
	c.SharePhones(noPhones{})
	c.Carriers().Join(new(trend.Log), new(trend.Monitor))
	c.ShareCalls(nil, nil, users)
	c.ShareClients(new(tunnel.Hub))
	c.ShareEvents(events.New(events.Config{Site: "a", Keep: events.DefaultKeep, Clock: clock, Logger: logger}))
	c.Leasing().Serve(nil)
	c.ShareDialogs(nil)
	c.Scout(nil)
	c.Witnesses()
	newRollCall(c)
	standby.New(standby.Config{Cluster: c.Standby()})
	c.ShareLosses(nil)
	c.KeepAddresses(serviceaddress.Config{})
	c.CallUsage().Serve(nil)
	relay.Site{Server: c.server}.Serve(nil)
	new(coherence.Coordinator).Join(c.Coherence())
	journalcopies.Serve(c.server, nil, nil)
	c.Office().Replicator(nil, nil)
	c.Office().ServePhones(nil)
	new(park.Application).Join(park.Cluster{}, c.server)
	new(pickup.Application).Join(pickup.Cluster{}, c.server)
	new(ondemand.Coordinator).Join(c.Captures())
	clips.Serve(c.server, nil)

	types := map[string]reflect.Type{}
	for method, s := range c.server.Signatures() {
		types[method+" request"], types[method+" response"] = s.Request, s.Response
	}
	wiretest.Check(t, "testdata/rpc.golden", types)

	methods := declaredMethods(t)
	for _, method := range methods {
		if types[method+" request"] == nil {
			t.Errorf("the RPC method %s is not frozen: register it in this test", method)
		}
	}
	for method := range c.server.Signatures() {
		if !slices.Contains(methods, method) {
			t.Errorf("the RPC method %s has no constant whose name begins with \"method\"", method)
		}
	}
}

// declaredMethods lists the values of the constants methodX in the packages that register RPC methods.
func declaredMethods(t *testing.T) (methods []string) {
	serving := map[string]bool{}
	for _, registration := range []string{"rpc.Handle(", "rpc.Receive("} {
		wiretest.Sources(t, registration, func(dir string, _ *ast.File) { serving[dir] = true })
	}
	wiretest.Sources(t, "method", func(dir string, file *ast.File) {
		for node := range ast.Preorder(file) {
			spec, is := node.(*ast.ValueSpec)
			if !is || !serving[dir] {
				continue
			}
			for i, value := range spec.Values {
				if text, is := value.(*ast.BasicLit); is && strings.HasPrefix(spec.Names[i].Name, "method") {
					methods = append(methods, strings.Trim(text.Value, `"`))
				}
			}
		}
	})
	return methods
}

// Each table of the office state keeps its name and its reach, and its package freezes its JSON.
func TestOfficeTableFormats(t *testing.T) {
	var tables []string
	wiretest.Sources(t, "officestate.NewTable[", func(dir string, file *ast.File) {
		for node := range ast.Preorder(file) {
			call, is := node.(*ast.CallExpr)
			if !is || !strings.HasPrefix(gotypes.ExprString(call.Fun), "officestate.NewTable[") {
				continue
			}
			kind, table := strings.Trim(gotypes.ExprString(call.Args[1]), `"`), call.Fun.(*ast.IndexExpr)
			line := kind + " " + strings.TrimPrefix(gotypes.ExprString(call.Args[2]), "officestate.")
			if value := gotypes.ExprString(table.Index); value == "bool" || value == "string" {
				tables = append(tables, line+" "+value)
				continue
			}
			tables = append(tables, line)
			golden, _ := os.ReadFile(filepath.Join(wiretest.Root(t), dir, "testdata", "office.golden"))
			if !strings.Contains("\n"+string(golden), "\n"+kind+" $") {
				t.Errorf("%s: freeze the records of the table %q in testdata/office.golden, with wiretest.Check", dir, kind)
			}
		}
	})
	slices.Sort(tables)
	wiretest.CheckLines(t, "testdata/tables.golden", tables)
}

func TestRPCErrorCodes(t *testing.T) {
	wiretest.CheckLines(t, "testdata/codes.golden", slices.Sorted(maps.Keys(codes())))
}

// The files in the data directory keep their JSON.
func TestFileFormats(t *testing.T) {
	wiretest.Check(t, "testdata/files.golden", map[string]reflect.Type{
		"tls-peers.json":      reflect.TypeFor[nodetls.Pins](),
		"registrations.jsonl": reflect.TypeFor[registrar.Binding](),
		"database.json":       reflect.TypeFor[store.Generation](),

		"carrier-figures.json":       reflect.TypeFor[trend.Report](),
		"registration-history.jsonl": reflect.TypeFor[history.Line](),
	})
}
