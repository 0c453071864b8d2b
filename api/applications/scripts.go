package applications

import (
	"context"
	"fmt"
	"maps"
	"net/http"
	"slices"
	"strings"

	"github.com/conclave-voice/conclave/api/auth"
	"github.com/conclave-voice/conclave/api/rest"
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

func registerScripts(s *rest.Server) {
	h := scripts{workers: s.Workers, speech: s.Speech}
	rest.Register(s, rest.Endpoint{Method: http.MethodGet, Path: "/scripts/examples", ID: "list-example-scripts", Tag: "Applications",
		Summary: "List the ready-made scripts", Access: auth.Reader, Asks: true}, h.listExamples)
	rest.Register(s, rest.Endpoint{Method: http.MethodPost, Path: "/scripts/check", ID: "check-script", Tag: "Applications",
		Summary: "Check a script without saving it", Access: auth.Manager, Asks: true}, h.check)
}

func (scripts) listExamples(context.Context, *rest.None) (*rest.Reply[v1.Page[v1.ExampleScript]], error) {
	all := script.Examples()
	return rest.Unpaged(slices.Sorted(maps.Keys(all)), func(name string) v1.ExampleScript {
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

func (h scripts) check(ctx context.Context, in *struct{ Body v1.CheckScript }) (*rest.Reply[v1.ScriptReport], error) {
	rest.SkipAudit(ctx)
	b := in.Body
	var result scriptResult
	if len(b.Script) > store.MaxScript {
		message := fmt.Sprintf("the script has %d bytes; write at most %d", len(b.Script), store.MaxScript)
		result.Problems = []script.Problem{{Message: message}}
	} else {
		var err error
		trial := scriptTrial{Variables: b.Variables, Given: b.Variables, Alone: !b.HasURL}
		if result, err = rest.ParseFile(ctx, h.workers, tryScript, trial, []byte(b.Script)); err != nil {
			return nil, err
		}
	}
	view := func(p script.Problem) v1.ScriptProblem { return v1.ScriptProblem(p) }
	return &rest.Reply[v1.ScriptReport]{Body: v1.ScriptReport{
		Errors: rest.Unpaged(result.Problems, view).Body.Items, Warnings: rest.Unpaged(result.warnings(h.speech), view).Body.Items,
	}}, nil
}
