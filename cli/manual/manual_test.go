package manual

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/spf13/cobra"
)

// The manual has a page for each command, and troff takes no text for a command.
func TestManual(t *testing.T) {
	root := &cobra.Command{Use: "conclave", Long: "Starts.\n\n  conclave run\n\nA node runs as\n.config says."}
	run := &cobra.Command{Use: "run", Short: "Run a node", Example: "  conclave run --sip 192.0.2.1:5060", Run: func(*cobra.Command, []string) {}}
	run.Flags().String("sip", "", "`HOST:PORT` for SIP")
	root.AddCommand(run)
	dir := t.TempDir()
	if err := Write(root, dir); err != nil {
		t.Fatal(err)
	}
	for file, parts := range map[string][]string{
		"man1/conclave.1":     {"conclave run\n", "A node runs as\n\\&.config", `\fBconclave\-run\fP(1)`},
		"man1/conclave-run.1": {`conclave\-run \- Run a node`, `conclave run \-\-sip 192.0.2.1:5060`, `\fB\-\-sip\fP HOST:PORT`},
		"completion.bash":     {"complete -o default -F __start_conclave conclave"},
		"completion.zsh":      {"#compdef conclave"},
		"completion.fish":     {"complete -c conclave"},
		"node.yaml":           {"#sip: HOST:PORT"},
	} {
		text, err := os.ReadFile(filepath.Join(dir, file))
		if err != nil {
			t.Error(err)
		}
		for _, part := range parts {
			if !strings.Contains(string(text), part) {
				t.Errorf("%s does not say %q:\n%.600s", file, part, text)
			}
		}
	}
}
