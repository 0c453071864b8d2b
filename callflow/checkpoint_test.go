package callflow

import (
	"encoding/json"
	"go/ast"
	"go/types"
	"maps"
	"os"
	"reflect"
	"slices"
	"strings"
	"testing"

	"github.com/conclave-voice/conclave/callflow/app/conferencing"
	"github.com/conclave-voice/conclave/callflow/browser"
	"github.com/conclave-voice/conclave/callflow/call"
	"github.com/conclave-voice/conclave/callflow/callrecord"
	"github.com/conclave-voice/conclave/callflow/concurrency"
	"github.com/conclave-voice/conclave/callflow/hairpin"
	"github.com/conclave-voice/conclave/callflow/member"
	"github.com/conclave-voice/conclave/callflow/outbound"
	"github.com/conclave-voice/conclave/callflow/registrar"
	"github.com/conclave-voice/conclave/callflow/transfer"
	"github.com/conclave-voice/conclave/callflow/video/phonevideo"
	"github.com/conclave-voice/conclave/jambonz"
	"github.com/conclave-voice/conclave/office/attendant"
	"github.com/conclave-voice/conclave/office/park"
	"github.com/conclave-voice/conclave/office/queue"
	"github.com/conclave-voice/conclave/office/voicemail"
	"github.com/conclave-voice/conclave/testenv/wiretest"
)

// checkpoint has the state of the call and of the parts that tests look at.
type checkpoint struct {
	call.Snapshot
	memberState
	outboundState
	registrarState
	browserState
	conferencingState
	programState
}

type (
	memberState       = member.Saved
	outboundState     = outbound.Saved
	registrarState    = registrar.Saved
	browserState      = browser.Saved
	conferencingState = conferencing.Saved
	programState      = jambonz.Saved
)

// checkpointParts has the snapshot, and the state of every part. TestCheckpointPartsAreListed keeps it complete.
var checkpointParts = map[string]reflect.Type{
	"snapshot":     reflect.TypeFor[call.Snapshot](),
	"activity":     reflect.TypeFor[call.SavedActivity](),
	"browser":      reflect.TypeFor[browser.Saved](),
	"concurrency":  reflect.TypeFor[concurrency.Saved](),
	"conferencing": reflect.TypeFor[conferencing.Saved](),
	"attendant":    reflect.TypeFor[attendant.Saved](),
	"hairpin":      reflect.TypeFor[hairpin.Saved](),
	"callrecord":   reflect.TypeFor[callrecord.Saved](),
	"member":       reflect.TypeFor[member.Saved](),
	"outbound":     reflect.TypeFor[outbound.Saved](),
	"park":         reflect.TypeFor[park.Saved](),
	"phonevideo":   reflect.TypeFor[phonevideo.Saved](),
	"program":      reflect.TypeFor[jambonz.Saved](),
	"queue":        reflect.TypeFor[queue.Saved](),
	"registrar":    reflect.TypeFor[registrar.Saved](),
	"transfer":     reflect.TypeFor[transfer.Saved](),
	"voicemail":    reflect.TypeFor[voicemail.Saved](),
}

// Nodes of different releases take over one another's calls, so every field of a checkpoint must keep its name.
func TestCheckpointFormat(t *testing.T) {
	wiretest.Check(t, "testdata/checkpoint.golden", checkpointParts)
}

// All parts share one JSON object, and encoding/json matches keys in any letter case.
func TestCheckpointPartsShareNoKey(t *testing.T) {
	owners := map[string]string{}
	for part, state := range checkpointParts {
		for _, key := range wiretest.Keys(state) {
			if other, taken := owners[strings.ToLower(key)]; taken {
				t.Errorf("%s and %s both have the key %q: give the newer field another one", part, other, key)
			}
			owners[strings.ToLower(key)] = part
		}
	}
}

// Every Save and SaveCompact method of the product builds a type of checkpointParts, and each of those is built by one.
func TestCheckpointPartsAreListed(t *testing.T) {
	saved := map[string]bool{} // by DIRECTORY.TYPE
	for state := range maps.Values(checkpointParts) {
		dir := strings.TrimPrefix(state.PkgPath(), "github.com/conclave-voice/conclave/")
		saved[dir+"."+state.Name()] = state == reflect.TypeFor[call.Snapshot]()
	}
	wiretest.Sources(t, ") Save", func(dir string, file *ast.File) {
		for _, method := range saveMethods(file) {
			receiver, listed := types.ExprString(method.Recv.List[0].Type), false
			for node := range ast.Preorder(method.Body) {
				if literal, is := node.(*ast.CompositeLit); is && literal.Type != nil {
					name := dir + "." + types.ExprString(literal.Type)
					if _, is := saved[name]; is {
						saved[name], listed = true, true
					}
				}
			}
			if !listed && receiver != "NopPart" {
				t.Errorf("%s: add the type that (%s).%s returns to checkpointParts", dir, receiver, method.Name)
			}
		}
	})
	for name, found := range saved {
		if !found {
			t.Errorf("no Save method builds %s", name)
		}
	}
}

func saveMethods(file *ast.File) (methods []*ast.FuncDecl) {
	for _, declaration := range file.Decls {
		f, is := declaration.(*ast.FuncDecl)
		if is && f.Recv != nil && slices.Contains([]string{"Save", "SaveCompact"}, f.Name.Name) && types.ExprString(f.Type) == "func() any" {
			methods = append(methods, f)
		}
	}
	return methods
}

// A Raft log may hold checkpoints of any release.
func TestEarlierCheckpointLosesNothing(t *testing.T) {
	golden, err := os.ReadFile("testdata/checkpoint.json")
	if err != nil {
		t.Fatal(err)
	}
	cp, err := call.ReadCheckpoint(golden)
	if err != nil {
		t.Fatal(err)
	}
	var states []any
	for part, stateType := range checkpointParts {
		if part == "snapshot" {
			continue
		}
		state := reflect.New(stateType).Interface()
		states = append(states, state)
		if err := cp.Decode(state); err != nil {
			t.Fatal(err)
		}
	}
	written, err := call.EncodeCheckpoint(cp.Snapshot, states...)
	if err != nil {
		t.Fatal(err)
	}
	var want, got any
	if json.Unmarshal(golden, &want) != nil || json.Unmarshal(written, &got) != nil {
		t.Fatalf("not JSON: %s", written)
	}
	if !contains(got, want) {
		t.Errorf("a field is lost or changed; tag a renamed one with its old name:\n%s", written)
	}
}

// contains allows new fields, which an older node ignores.
func contains(got, want any) bool {
	wantFields, isObject := want.(map[string]any)
	if !isObject {
		return reflect.DeepEqual(got, want)
	}
	gotFields, _ := got.(map[string]any)
	for name, value := range wantFields {
		if have, found := gotFields[name]; !found || !contains(have, value) {
			return false
		}
	}
	return true
}
