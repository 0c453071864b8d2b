package api

import (
	"context"
	"fmt"
	"maps"
	"net/http"
	"slices"
	"strings"

	"github.com/conclave-voice/conclave/api/auth"
	"github.com/conclave-voice/conclave/api/v1"
	"github.com/conclave-voice/conclave/internal/isolate"
	"github.com/conclave-voice/conclave/jambonz/script"
	"github.com/conclave-voice/conclave/store"
)

// scripts has the handlers that help to write an application's script. They store nothing.
type scripts struct {
	workers *isolate.Workers
	speech  bool
}

func registerScripts(s *server) {
	h := scripts{workers: s.Workers, speech: s.Speech}
	register(s, endpoint{method: http.MethodGet, path: "/scripts/examples", id: "list-example-scripts", tag: "Applications",
		summary: "List the ready-made scripts", access: auth.Reader, asks: true}, h.listExamples)
	register(s, endpoint{method: http.MethodPost, path: "/scripts/check", id: "check-script", tag: "Applications",
		summary: "Check a script without saving it", access: auth.Manager, asks: true}, h.check)
}

func (scripts) listExamples(context.Context, *none) (*reply[v1.Page[v1.ExampleScript]], error) {
	all := script.Examples()
	return whole(slices.Sorted(maps.Keys(all)), func(name string) v1.ExampleScript {
		return v1.ExampleScript{Name: name, Description: leadingComment(all[name]), Script: all[name]}
	}), nil
}

// leadingComment returns the comment at the top of a YAML file as one line.
func leadingComment(text string) string {
	var words []string
	for line := range strings.Lines(text) {
		comment, found := strings.CutPrefix(line, "#")
		if !found {
			break
		}
		words = append(words, strings.Fields(comment)...)
	}
	return strings.Join(words, " ")
}

func (h scripts) check(ctx context.Context, in *struct{ Body v1.CheckScript }) (*reply[v1.ScriptReport], error) {
	skipAudit(ctx)
	b := in.Body
	var result scriptResult
	if len(b.Script) > store.MaxScript {
		message := fmt.Sprintf("the script has %d bytes; write at most %d", len(b.Script), store.MaxScript)
		result.Problems = []script.Problem{{Message: message}}
	} else {
		var err error
		trial := scriptTrial{Variables: b.Variables, Given: b.Variables, Alone: !b.HasURL}
		if result, err = parse(ctx, h.workers, tryScript, trial, []byte(b.Script)); err != nil {
			return nil, err
		}
	}
	view := func(p script.Problem) v1.ScriptProblem { return v1.ScriptProblem(p) }
	return &reply[v1.ScriptReport]{v1.ScriptReport{
		Errors: whole(result.Problems, view).Body.Items, Warnings: whole(result.warnings(h.speech), view).Body.Items,
	}}, nil
}
