package cli

import (
	"fmt"
	"io"
	"os"
	"slices"
	"strings"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/conclave-voice/conclave/media/prompt"
	"github.com/conclave-voice/conclave/media/prompt/pack"
	"github.com/conclave-voice/conclave/server"
	"github.com/conclave-voice/conclave/server/settings"
)

// promptFolder is the prompt directory of a node of this machine.
type promptFolder struct {
	config server.Config
	log    settings.Log
}

func (p *promptFolder) flags(cmd *cobra.Command) {
	p.config = server.RunConfig()
	f := cmd.Flags()
	settings.Bind(f, &p.config, &p.log)
	f.VisitAll(func(f *pflag.Flag) { f.Hidden = f.Name != "prompts" && f.Name != "data" }) // the file may have all keys
	f.StringVar(&p.config.File, "config", "", "configuration `FILE` (YAML) of the node, which names the directory")
}

// dir reads the configuration as the node does.
func (p *promptFolder) dir(cmd *cobra.Command) (string, error) {
	if err := settings.Read(cmd.Flags(), p.config.File, os.LookupEnv); err != nil {
		return "", err
	}
	return p.config.PromptsDir(), nil
}

func buildPrompts() *cobra.Command {
	var folder promptFolder
	var voice pack.Voice
	again := false
	cmd := &cobra.Command{Use: "build [LANGUAGE...]", Short: "Synthesize a language's missing or outdated prompts",
		Long: `Synthesizes a language's prompts into the prompt directory of this machine's node, with espeak-ng
or the command in --voice. If no language is named, it builds all languages for which Conclave has
texts. Your own recordings are left alone. Restart the node to use the new prompts.

For another language, or other wording, write the texts into LANGUAGE/prompts.tsv in that
directory; conclave prompts texts lists the English ones.`,
		Example: `  conclave prompts build de es
  conclave prompts build de --again --voice 'piper --model /usr/share/voices/de.onnx --output_file -'`,
		RunE: func(cmd *cobra.Command, args []string) error {
			dir, err := folder.dir(cmd)
			if err != nil {
				return err
			}
			if args, err = languages(args); err != nil {
				return err
			}
			if len(args) == 0 {
				args = slices.DeleteFunc(prompt.Written(), func(lang string) bool { return lang == prompt.DefaultLanguage })
			}
			for _, lang := range args {
				made, err := pack.Build(cmd.Context(), dir, lang, voice, again, progress(cmd.ErrOrStderr(), lang))
				if err != nil {
					return err
				}
				fmt.Fprintf(cmd.OutOrStdout(), "%s: %d recordings made in %s.\n", lang, made, dir)
			}
			return nil
		}}
	folder.flags(cmd)
	cmd.Flags().StringVar(&voice.Command, "voice", "", "shell `COMMAND` that reads a text and writes WAV, with the language in "+
		"CONCLAVE_LANGUAGE; empty: espeak-ng")
	cmd.Flags().BoolVar(&again, "again", false, "rebuild all prompts that this command made, for example with another voice")
	return cmd
}

// progress prints the progress, because good voices are slow.
func progress(w io.Writer, lang string) func(n, of int) {
	return func(n, of int) {
		if n%50 == 0 && n < of {
			fmt.Fprintf(w, "%s: %d of %d\n", lang, n, of)
		}
	}
}

// languages normalizes tags such as de_DE and ES.
func languages(args []string) (tags []string, err error) {
	for _, arg := range args {
		tag := strings.ToLower(strings.ReplaceAll(strings.TrimSpace(arg), "_", "-"))
		if !prompt.IsLanguage(tag) {
			return nil, fmt.Errorf("%q is not a language: write its code, such as de or pt-br", arg)
		}
		tags = append(tags, tag)
	}
	return tags, nil
}

func checkPrompts() *cobra.Command {
	var folder promptFolder
	asJSON := false
	cmd := &cobra.Command{Use: "check [LANGUAGE...]", Short: "List a language's missing or outdated prompts",
		Long: `Checks the prompt directory of this machine's node. The exit status is 0 if no prompt is missing
or outdated, and 1 otherwise. If no language is named, languages that have no folder yet are
ignored.`,
		RunE: func(cmd *cobra.Command, args []string) error {
			dir, err := folder.dir(cmd)
			if err != nil {
				return err
			}
			if args, err = languages(args); err != nil {
				return err
			}
			written, begun, err := pack.Languages(dir)
			if err != nil {
				return err
			}
			named := len(args) > 0
			if !named {
				args = append(written, begun...)
				slices.Sort(args)
				args = slices.Compact(args)
			}
			var reports []pack.Report
			incomplete := 0
			for _, lang := range args {
				r, err := pack.Check(dir, lang)
				if err != nil {
					return err
				}
				reports = append(reports, r)
				if !r.Complete() && (named || slices.Contains(begun, lang)) {
					incomplete++
				}
			}
			if err := printReports(printer{w: cmd.OutOrStdout(), json: asJSON}, reports); err != nil || incomplete == 0 {
				return err
			}
			return fmt.Errorf("%d of these languages lack recordings, so callers hear English or outdated wording: run conclave prompts build",
				incomplete)
		}}
	folder.flags(cmd)
	cmd.Flags().BoolVar(&asJSON, "json", false, "print JSON")
	return cmd
}

func printReports(p printer, reports []pack.Report) error {
	err := table(p, each(reports), "LANGUAGE PROMPTS MISSING TOO-OLD", func(r pack.Report) []any {
		return []any{r.Language, r.Wanted, len(r.Missing), len(r.Old)}
	})
	if err != nil || p.json {
		return err
	}
	for _, r := range reports {
		if n := len(r.Missing); n > 0 && n < r.Wanted {
			p.done("%s lacks %s", r.Language, some(r.Missing))
		}
		if len(r.Old) > 0 {
			p.done("%s has outdated wording for %s", r.Language, some(r.Old))
		}
	}
	return nil
}

// some names the first twenty.
func some(ids []prompt.ID) string {
	var names []string
	for _, id := range ids[:min(len(ids), 20)] {
		names = append(names, string(id))
	}
	list := strings.Join(names, ", ")
	if more := len(ids) - len(names); more > 0 {
		list += fmt.Sprintf(" and %d more", more)
	}
	return list
}

func promptTexts() *cobra.Command {
	return &cobra.Command{Use: "texts [LANGUAGE]", Short: "List the prompts with their texts", Args: cobra.MaximumNArgs(1),
		Long: `Lists the names and texts of all prompts, in English unless another language is named, for
translation or for recording in a studio.`,
		Example: "  conclave prompts texts > /var/lib/conclave/prompts/fr/prompts.tsv",
		RunE: func(cmd *cobra.Command, args []string) error {
			args, err := languages(args)
			if err != nil {
				return err
			}
			lang := append(args, prompt.DefaultLanguage)[0]
			texts := prompt.Texts(lang)
			if texts == nil {
				return fmt.Errorf("there are no texts in %s, only in %s", lang, strings.Join(prompt.Written(), ", "))
			}
			for _, t := range texts {
				fmt.Fprintf(cmd.OutOrStdout(), "%s\t%s\n", t.ID, t.Text)
			}
			return nil
		}}
}
