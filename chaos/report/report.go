package report

import (
	"bytes"
	_ "embed"
	"encoding/json"
	"fmt"
	"html/template"
	"io"

	"github.com/conclave-voice/conclave/chaos/check"
	"github.com/conclave-voice/conclave/chaos/history"
)

var (
	//go:embed page.html
	pageText string
	//go:embed page.css
	style string
)

// HTML writes the report of a run for people.
func HTML(w io.Writer, run history.Run, verdicts []check.Verdict, b check.Budgets) error {
	page, err := template.New("page").Funcs(template.FuncMap{"took": took, "clock": clock, "several": several}).Parse(pageText)
	if err != nil {
		return fmt.Errorf("read the report's template: %w", err)
	}
	var text bytes.Buffer // so that an error leaves no partial page
	if err := page.Execute(&text, newPage(run, verdicts, b)); err != nil {
		return fmt.Errorf("write the report: %w", err)
	}
	if _, err := text.WriteTo(w); err != nil {
		return fmt.Errorf("write the report: %w", err)
	}
	return nil
}

// Result is the machine-readable report. Its history can be judged again.
type Result struct {
	Kept         bool            `json:"kept"`
	Inconclusive bool            `json:"inconclusive,omitempty"` // all violations are; Kept is false then
	Totals       check.Totals    `json:"totals"`                 // times in nanoseconds
	Verdicts     []check.Verdict `json:"verdicts"`
	Figures      []check.Figure  `json:"figures"` // times in nanoseconds
	Budgets      check.Budgets   `json:"budgets"`
	Run          history.Run     `json:"run"`
}

// JSON writes a run's report as a [Result].
func JSON(w io.Writer, run history.Run, verdicts []check.Verdict, b check.Budgets) error {
	figures, _ := check.Seen(run, b)
	to := json.NewEncoder(w)
	to.SetIndent("", " ")
	inconclusive := check.OutcomeOf(verdicts...) == check.Inconclusive
	if err := to.Encode(Result{check.Kept(verdicts), inconclusive, check.Total(run, b), verdicts, figures, b, run}); err != nil {
		return fmt.Errorf("write the report: %w", err)
	}
	return nil
}
