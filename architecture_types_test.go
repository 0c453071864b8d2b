package conclave

import (
	"go/ast"
	"maps"
	"strings"
	"testing"
)

const (
	maxMethods = 50
	maxFields  = 25
)

// These types exceed the limits. Their numbers may only fall, and no type may be added.
var (
	manyMethods = map[string]int{
		"billing.Service":             55,
		"billing.Stay":                60,
		"callflow/call.Call":          88,
		"callflow/leg.Leg":            79,
		"callflow/member.Member":      61,
		"callflow/member.focusLeg":    67,
		"callflow/outbound.Dialer":    69,
		"cmd/node/clustering.Cluster": 67,
		"cmd/node/server.Node":        73,
		"conference.Branch":           74,
		"conference.Caller":           63,
		"conference.Conference":       83,
		"conference/mixer.Mixer":      58,
		"conference/roster.Roster":    104,
		"jambonz.controller":          77,
		"jambonz/program.core":        167,
		"media/session.Session":       108,
		"store/journal.Journal":       71,
		"store/journal.retention":     51,
		"store/sqlstore.Store":        334,
	}
	manyFields = map[string]int{
		"api.Config":                         54,
		"api.server":                         63,
		"api/v1.Account":                     27,
		"api/v1.Room":                        33,
		"api/v1.XDR":                         32, // programs set its released fields, so these cannot be grouped
		"cmd/node/clustering.Cluster":        28,
		"cmd/node/server.Node":               43,
		"conference.Caller":                  31,
		"conference.Conference":              35,
		"conference/mixer.Mixer":             30,
		"conference/roster.Event":            27,
		"conference/roster.Roster":           27,
		"conference/roster.ParticipantState": 37,
		"media/playout.Buffer":               38,
		"media/session.Session":              26,
		"store.Participant":                  28,
		"store.Room":                         32,
		"store.XDR":                          33,
		"store/journal.Journal":              26,
	}
)

func TestTypesStaySmall(t *testing.T) {
	methods, fields := map[string]int{}, map[string]int{}
	for _, dir := range packageDirs(t) {
		folder, _, _ := strings.Cut(dir, "/")
		if _, is := outside[folder]; is {
			continue
		}
		structs, declared := typesOf(t, dir)
		for name, n := range countMethods(structs, declared) {
			methods[dir+"."+name] = n
		}
		for name, s := range structs {
			var embeddable map[string]*ast.StructType
			if declared[name] > 0 { // a plain record may group its fields by embedding, which keeps its JSON flat
				embeddable = structs
			}
			fields[dir+"."+name] = countFields(s, embeddable)
		}
	}
	checkSizes(t, "methods", methods, maxMethods, manyMethods)
	checkSizes(t, "fields", fields, maxFields, manyFields)
}

func checkSizes(t *testing.T, unit string, counts map[string]int, limit int, excesses map[string]int) {
	for name, n := range counts {
		if allowed := max(limit, excesses[name]); n > allowed {
			t.Errorf("%s has %d %s, and may have %d: split it by responsibility", name, n, unit, allowed)
		}
	}
	for name, listed := range excesses {
		if counts[name] < listed {
			t.Errorf("%s is down to %d %s: lower or remove its entry", name, counts[name], unit)
		}
	}
}

// typesOf returns a package's structs, and the number of methods that each of its types declares.
func typesOf(t *testing.T, dir string) (structs map[string]*ast.StructType, methods map[string]int) {
	structs, methods = map[string]*ast.StructType{}, map[string]int{}
	for path, text := range sourceFiles(t, dir) {
		for n := range ast.Preorder(parse(t, path, text)) {
			switch n := n.(type) {
			case *ast.FuncDecl:
				if n.Recv != nil {
					methods[typeName(n.Recv.List[0].Type)]++
				}
			case *ast.TypeSpec:
				if s, is := n.Type.(*ast.StructType); is {
					structs[n.Name.Name] = s
				}
			}
		}
	}
	return structs, methods
}

// countMethods adds to a type's methods those of the types that it embeds by value, and those of its wrappers: structs that embed a
// pointer to it, or have nothing but such a pointer.
func countMethods(structs map[string]*ast.StructType, declared map[string]int) map[string]int {
	counts := maps.Clone(declared)
	for name, s := range structs {
		for _, f := range s.Fields.List {
			_, isPointer := f.Type.(*ast.StarExpr)
			switch other := typeName(f.Type); {
			case other == "":
			case isPointer && (f.Names == nil || s.Fields.NumFields() == 1):
				counts[other] += declared[name]
			case f.Names == nil:
				counts[name] += declared[other]
			}
		}
	}
	return counts
}

// countFields includes the fields of those structs that s embeds by value.
func countFields(s *ast.StructType, structs map[string]*ast.StructType) (n int) {
	for _, f := range s.Fields.List {
		if name, is := f.Type.(*ast.Ident); is && len(f.Names) == 0 && structs[name.Name] != nil {
			n += countFields(structs[name.Name], structs)
		} else {
			n += max(1, len(f.Names))
		}
	}
	return n
}

// typeName returns the name of a type of the same package, or "".
func typeName(e ast.Expr) string {
	switch e := e.(type) {
	case *ast.StarExpr:
		return typeName(e.X)
	case *ast.IndexExpr:
		return typeName(e.X)
	case *ast.IndexListExpr:
		return typeName(e.X)
	case *ast.Ident:
		return e.Name
	}
	return ""
}
