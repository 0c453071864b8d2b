package cli

import (
	"bytes"
	"errors"
	"fmt"
	"net/http"

	"github.com/spf13/cobra"

	"github.com/conclave-voice/conclave/api/client"
	"github.com/conclave-voice/conclave/api/configfile"
	"github.com/conclave-voice/conclave/api/v1"
)

func exportCommand() *cobra.Command {
	c := &connection{}
	var customer string
	var force, schema bool
	cmd := &cobra.Command{Use: "export [FOLDER]", Short: "Write the configuration as YAML", Args: cobra.MaximumNArgs(1),
		Long: `Writes all that the token may configure to FOLDER/conclave.yaml, by names and without defaults or secrets.
Long lists of rates, sounds, scripts, logos and a JSON Schema for editors are files beside it. Without a
FOLDER, only the YAML is printed.`,
		Example: "  conclave export cluster\n  conclave export acme --customer Acme",
		RunE: c.run(func(t task) error {
			if schema {
				_, err := t.w.Write(configfile.SchemaText())
				return err
			}
			q := newQuery()
			q.add("customer", customer)
			files, err := client.Get[v1.Configuration](t, t.node, "/configuration", q.Values)
			if err != nil {
				return err
			}
			showWarnings(t.cmd.ErrOrStderr(), files.Warnings)
			if len(t.args) == 0 || t.args[0] == "-" {
				return printConfiguration(t, files)
			}
			written, err := writeConfiguration(t.args[0], files, force)
			if err == nil {
				t.done("Wrote %s", written)
			}
			return err
		})}
	c.flags(cmd)
	cmd.Flags().StringVar(&customer, "customer", "", "only this customer, by `NAME` or id")
	cmd.Flags().BoolVar(&force, "force", false, "overwrite the files of an earlier export")
	cmd.Flags().BoolVar(&schema, "schema", false, "only print the JSON Schema, without asking a node")
	return cmd
}

func printConfiguration(t task, files v1.Configuration) error {
	if t.json {
		return t.encode(files)
	}
	if len(files.Files) > 1 {
		showWarnings(t.cmd.ErrOrStderr(), []string{"the YAML refers to other files; name a FOLDER to get them too"})
	}
	_, err := t.w.Write(files.Files[configfile.MainFile])
	return err
}

const (
	pathsHelp = `A PATH is a YAML file, a folder with such files, or - for standard input. {env: NAME} and {file: PATH} in
them are read on this machine, and sent to the node.`
	pruneUsage = "remove the objects that a list of the files lacks; customers and unmentioned lists stay"
)

func diffCommand() *cobra.Command {
	c := &connection{}
	var prune, exitCode bool
	cmd := &cobra.Command{Use: "diff PATH...", Short: "Show what apply would change", Args: cobra.MinimumNArgs(1),
		Long:    "Tries the files on a copy of the configuration, and shows the changes or all errors. It changes nothing.\n\n" + pathsHelp,
		Example: "  conclave diff cluster\n  conclave diff acme.yaml --prune",
		RunE: c.run(func(t task) error {
			upload, err := readConfiguration(t)
			if err != nil {
				return err
			}
			report, err := sendConfiguration(t, upload, true, prune)
			if err == nil {
				err = showConfigurationReport(t, report)
			}
			if err == nil && exitCode && len(report.Changes) > 0 {
				return differences{}
			}
			return err
		})}
	c.flags(cmd)
	cmd.Flags().BoolVar(&prune, "prune", false, pruneUsage)
	cmd.Flags().BoolVar(&exitCode, "exit-code", false, "exit with 2 if something would change")
	return cmd
}

// differences is the error of diff --exit-code.
type differences struct{}

func (differences) Error() string   { return "the cluster differs from the files" }
func (differences) ExitStatus() int { return 2 }

func applyCommand() *cobra.Command {
	c := &connection{}
	var prune, showSecrets bool
	cmd := &cobra.Command{Use: "apply PATH...", Short: "Make the configuration that of YAML files", Args: cobra.MinimumNArgs(1),
		Long: `Adds and changes objects until they are as the files say: all of them, or none after an error. A setting that
an object's entry leaves out gets its default, but a secret keeps its value. Look at conclave diff first.

` + pathsHelp,
		Example: "  conclave apply cluster\n  conclave apply acme.yaml --prune --show-secrets",
		RunE: c.run(func(t task) error {
			upload, err := readConfiguration(t)
			if err != nil {
				return err
			}
			report, err := sendConfiguration(t, upload, false, prune)
			if refusal, is := errors.AsType[*client.Error](err); is && refusal.Status == http.StatusUnprocessableEntity {
				if trial, _ := sendConfiguration(t, upload, true, prune); len(trial.Errors) > 0 { // a refusal has only the first
					report, err = trial, nil
				}
			}
			if err != nil {
				return err
			}
			for i := range report.Secrets {
				if !showSecrets { // the output may go to the log of a pipeline
					report.Secrets[i].Value = ""
				}
			}
			return showConfigurationReport(t, report)
		})}
	c.flags(cmd)
	cmd.Flags().BoolVar(&prune, "prune", false, pruneUsage)
	cmd.Flags().BoolVar(&showSecrets, "show-secrets", false, "print the secrets that the node generates; they cannot be read later")
	return cmd
}

func sendConfiguration(t task, upload []byte, dryRun, prune bool) (report v1.ConfigurationReport, err error) {
	q := newQuery()
	q.addBool("dryRun", dryRun)
	q.addBool("prune", prune)
	err = t.node.Upload(t, "/configuration", q.Values, bytes.NewReader(upload), &report)
	if client.IsNotFound(err) {
		err = fmt.Errorf("%w; configuration files need a node of version 0.3.0 or later", err)
	}
	return report, err
}
