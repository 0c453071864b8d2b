package control

import (
	"go/ast"
	"go/types"
	"strings"
	"testing"

	"github.com/conclave-voice/conclave/testenv/wiretest"
)

func TestEachCommandHasAnAction(t *testing.T) {
	declared := 0
	wiretest.Sources(t, "package control\n", func(_ string, file *ast.File) {
		for node := range ast.Preorder(file) {
			spec, is := node.(*ast.ValueSpec)
			if !is || spec.Type == nil || types.ExprString(spec.Type) != "Verb" || len(spec.Values) == 0 {
				continue
			}
			declared++
			if v := Verb(strings.Trim(types.ExprString(spec.Values[0]), `"`)); actions[v] == "" {
				t.Errorf("the command %s has no action, so nobody may send it", v)
			}
		}
	})
	if declared != len(actions) {
		t.Errorf("the source declares %d commands, and %d have actions", declared, len(actions))
	}
}
