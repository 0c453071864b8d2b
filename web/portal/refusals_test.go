package portal

import (
	"bytes"
	"go/ast"
	"go/parser"
	"go/token"
	"go/types"
	"io/fs"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
)

// Each code that the API sends has a text, and comes with the values of that text's placeholders.
func TestRefusalsHaveTexts(t *testing.T) {
	texts := map[string]string{}
	script := get(t, Prefix+"refusals.js").Body.String()
	for _, m := range regexp.MustCompile(`(?m)^  '([\w-]+)': (.*(?:\n    .*)*)`).FindAllStringSubmatch(script, -1) {
		texts[m[1]] = m[2]
	}
	marks := refusalMarks(t)
	if len(marks) < 100 {
		t.Fatalf("found only %d marked errors", len(marks))
	}
	for _, mark := range marks {
		text, found := texts[mark.code]
		if !found {
			t.Errorf("%s: refusals.js has no text for the code %s", mark.file, mark.code)
		}
		for _, m := range regexp.MustCompile(`\{(\w+)\}`).FindAllStringSubmatch(text, -1) {
			if strings.Contains(text, "', v)") && !slices.Contains(mark.values, m[1]) {
				t.Errorf("%s: the code %s needs the value %s", mark.file, mark.code, m[1])
			}
		}
	}
}

type refusalMark struct {
	file, code string
	values     []string
}

// refusalMarks finds the calls of refusal.Mark in the module, and the codes of schema violations.
func refusalMarks(t *testing.T) (marks []refusalMark) {
	err := filepath.WalkDir("../..", func(name string, _ fs.DirEntry, err error) error {
		if err != nil || filepath.Ext(name) != ".go" || strings.HasSuffix(name, "_test.go") {
			return err
		}
		source, err := os.ReadFile(name)
		if strings.HasSuffix(name, "problem/violations.go") {
			for _, m := range regexp.MustCompile(`code: "(.+?)"(?:, limit: "(.+?)")?`).FindAllStringSubmatch(string(source), -1) {
				marks = append(marks, refusalMark{name, m[1], m[2:]})
			}
		}
		if !bytes.Contains(source, []byte("refusal.Mark(")) {
			return err
		}
		file, err := parser.ParseFile(token.NewFileSet(), name, source, 0)
		if err == nil {
			marks = append(marks, marksIn(name, file)...)
		}
		return err
	})
	if err != nil {
		t.Fatal(err)
	}
	return marks
}

func marksIn(name string, file *ast.File) (marks []refusalMark) {
	for node := range ast.Preorder(file) {
		if call, is := node.(*ast.CallExpr); is && types.ExprString(call.Fun) == "refusal.Mark" {
			var words []string
			for _, argument := range call.Args[2:] {
				words = append(words, strings.Trim(types.ExprString(argument), `"`))
			}
			marks = append(marks, refusalMark{name, words[0], words[1:]})
		}
	}
	return marks
}
