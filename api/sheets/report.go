package sheets

import (
	"cmp"
	"fmt"
	"net/http"
	"strings"

	"github.com/conclave-voice/conclave/api/internal/problem"
	"github.com/conclave-voice/conclave/api/v1"
)

// maxReported bounds the characters of a row's name, and of the reason for its rejection, in a report.
const maxReported = 400

// rejected counts the rejected rows.
func (p *plan) rejected() (n int) {
	for _, step := range p.steps {
		if step.rejection() != nil {
			n++
		}
	}
	return n
}

// failure returns the error of an import that has rejected rows. It quotes the first few.
func (im Importer) failure(p *plan) error {
	const maxExamples = 3
	var examples []string
	for _, step := range p.steps {
		if step.rejection() != nil && len(examples) < maxExamples {
			examples = append(examples, fmt.Sprintf("line %d (%s): %s", step.number, problem.Excerpt(step.IDOrName()), im.reason(step)))
		}
	}
	return problem.New(http.StatusUnprocessableEntity,
		"nothing was imported because %d of %d lines were rejected, such as %s. A dry run lists them all",
		p.rejected(), len(p.steps), strings.Join(examples, "; "))
}

// reason returns the text of a row's rejection for the client.
func (im Importer) reason(s *step) string {
	err := s.rejection()
	if p, internal := im.Problem(err); !internal {
		return p.Error()
	}
	return err.Error()
}

// report lists the outcome of each row.
func (im Importer) report(p *plan, dryRun bool) v1.Import {
	r := v1.Import{DryRun: dryRun, Ignored: append([]string{}, p.ignored...), Warnings: append(p.remarks.warnings(), p.warnings...),
		Lines: make([]v1.ImportLine, len(p.steps))}
	for i, step := range p.steps {
		l := v1.ImportLine{Line: step.number, Name: cmp.Or(step.Name(), step.IDOrName()), Fields: step.fields}
		switch {
		case step.rejection() != nil:
			l.Outcome, l.Why, l.Fields = v1.LineRefused, im.reason(step), nil
			r.Refused++
		case !step.exists():
			l.Outcome = v1.LineNew
			r.New++
		case len(step.body) > 0:
			l.Outcome = v1.LineChanged
			r.Changed++
		default:
			l.Outcome = v1.LineSame
			r.Same++
		}
		l.Name, l.Why = problem.Truncate(l.Name, maxReported), problem.Truncate(l.Why, maxReported)
		r.Lines[i] = l
	}
	return r
}
