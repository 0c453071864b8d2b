package manual

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"

	"github.com/spf13/cobra"

	"github.com/conclave-voice/conclave/server/settings"
)

// Command is `conclave manual`, for whoever packs the program.
func Command() *cobra.Command {
	return &cobra.Command{
		Use:   "manual DIRECTORY",
		Short: "Write man pages, shell completion and a configuration file",
		Long: `Writes the files that are installed with Conclave into a directory: man1 with a page for each
command, completion for bash, zsh and fish, and node.yaml with all configuration keys and their
descriptions.`,
		Args: cobra.ExactArgs(1), Hidden: true,
		RunE: func(cmd *cobra.Command, args []string) error { return Write(cmd.Root(), args[0]) },
	}
}

// Write makes the files in dir, for a program of root's name.
func Write(root *cobra.Command, dir string) error {
	files := map[string]string{"node.yaml": settings.Example()}
	root.InitDefaultHelpCmd()
	root.InitDefaultCompletionCmd()
	for page, text := range pages(root) {
		files["man1/"+page+".1"] = text
	}
	for shell, complete := range map[string]func(*strings.Builder) error{
		"bash": func(b *strings.Builder) error { return root.GenBashCompletionV2(b, true) },
		"zsh":  func(b *strings.Builder) error { return root.GenZshCompletion(b) },
		"fish": func(b *strings.Builder) error { return root.GenFishCompletion(b, true) },
	} {
		var b strings.Builder
		if err := complete(&b); err != nil {
			return fmt.Errorf("completion for %s: %w", shell, err)
		}
		files["completion."+shell] = b.String()
	}
	for name, text := range files {
		path := filepath.Join(dir, name)
		if err := os.MkdirAll(filepath.Dir(path), 0o755); err != nil {
			return err
		}
		if err := os.WriteFile(path, []byte(text), 0o644); err != nil {
			return err
		}
	}
	return nil
}

// each visits a command and those below it.
func each(c *cobra.Command, visit func(*cobra.Command)) {
	visit(c)
	for _, below := range c.Commands() {
		each(below, visit)
	}
}
