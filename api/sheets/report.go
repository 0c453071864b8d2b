package sheets

import (
	"cmp"
	"context"
	"fmt"
	"net/http"
	"slices"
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

// addWarnings notes the rows whose objects refer to something that does not exist.
func (im Importer) addWarnings(ctx context.Context, p *plan) {
	views := make([]any, len(p.steps))
	for i, step := range p.steps {
		views[i] = step.result
	}
	for i, warnings := range im.Target.Warnings(ctx, views) {
		for _, warning := range warnings {
			p.remarks.add(warning, p.steps[i].number)
		}
	}
}

// asStored returns a row's changes with the values that its requests have made of the cells. References keep their names, and a code
// stays "random", because the import draws another than its dry run.
func (p *plan) asStored(s *step) []v1.FieldChange {
	if s.result == nil {
		return s.fields
	}
	view := objectOf(s.result)
	for _, c := range p.kind.columns {
		i := slices.IndexFunc(s.fields, func(f v1.FieldChange) bool { return f.Name == c.heading })
		if i < 0 || c.form == referenceCell || c.form == secretCell || c.form == codeCell && s.fields[i].New == "random" {
			continue
		}
		if stored := view.at(c.view); stored != nil {
			s.fields[i].New = c.form.format(stored)
		}
	}
	return s.fields
}

// report lists the outcome of each row.
func (im Importer) report(p *plan, dryRun bool) v1.Import {
	r := v1.Import{DryRun: dryRun, Ignored: append([]string{}, p.ignored...), Warnings: append(p.remarks.warnings(), p.warnings...),
		Lines: make([]v1.ImportLine, len(p.steps))}
	for i, step := range p.steps {
		l := v1.ImportLine{Line: step.number, Name: cmp.Or(step.Name(), step.IDOrName()), Fields: p.asStored(step)}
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
		if !dryRun {
			l.Password = step.generated
		}
		r.Lines[i] = l
	}
	if !dryRun {
		r.PasswordFile = p.passwordFile()
	}
	return r
}
