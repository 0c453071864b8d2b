package cli

import (
	"errors"
	"fmt"
	"net/http"

	"github.com/spf13/cobra"

	"github.com/conclave-voice/conclave/api/client"
	"github.com/conclave-voice/conclave/api/v1"
)

func checkScript(c *connection) *cobra.Command {
	return &cobra.Command{Use: "check FILE", Short: "List a script's errors and warnings, without saving it", Args: cobra.ExactArgs(1),
		RunE: c.run(func(t task) error {
			text, err := readScript(t.args[0])
			if err != nil {
				return err
			}
			var report v1.ScriptReport
			if err := client.Send(t, t.node, http.MethodPost, "/scripts/check", v1.CheckScript{Script: text}, &report); err != nil {
				return err
			}
			printScriptProblems(t, "error", report.Errors)
			printScriptProblems(t, "warning", report.Warnings)
			if t.json {
				err = t.one(report)
			}
			if len(report.Errors) > 0 {
				return errors.New("the script has errors")
			}
			t.done("The script has no errors.")
			return err
		})}
}

// printScriptProblems prints them as compilers do, so that editors can jump to the line.
func printScriptProblems(t task, severity string, problems []v1.ScriptProblem) {
	for _, p := range problems {
		place := t.args[0]
		if p.Line > 0 {
			place = fmt.Sprintf("%s:%d", place, p.Line)
		}
		t.done("%s: %s: %s", place, severity, plain(p.Message))
	}
}
