package cli

import (
	"bufio"
	"cmp"
	"errors"
	"fmt"
	"io"
	"slices"
	"strings"

	"github.com/conclave-voice/conclave/api/v1"
)

// showConfigurationReport prints the result of diff or apply. It returns an error if the files have any.
func showConfigurationReport(t task, r v1.ConfigurationReport) (err error) {
	if n := len(r.Errors); n == 1 {
		err = errors.New("1 error; nothing was changed")
	} else if n > 1 {
		err = fmt.Errorf("%d errors; nothing was changed", n)
	}
	if t.json {
		return cmp.Or(t.encode(r), err)
	}
	if err == nil {
		out := bufio.NewWriter(t.w)
		printChanges(out, r)
		printGenerated(out, r)
		err = out.Flush()
	}
	for _, w := range r.Warnings {
		w.Message = "warning: " + w.Message
		fmt.Fprintln(t.cmd.ErrOrStderr(), plain(w.String()))
	}
	for _, e := range r.Errors {
		fmt.Fprintln(t.cmd.ErrOrStderr(), plain(e.String()))
	}
	return err
}

var changeMarks = map[string]string{"add": "+", "change": "~", "remove": "-"}

// objectPath names an object by its place in the file.
func objectPath(o v1.ConfigurationObject) string {
	return plain(strings.Join(slices.DeleteFunc([]string{o.Customer, o.Kind, o.Name}, func(part string) bool { return part == "" }), " / "))
}

func printChanges(w io.Writer, r v1.ConfigurationReport) {
	for _, c := range r.Changes {
		fmt.Fprintln(w, changeMarks[c.Action], objectPath(c.ConfigurationObject))
		for _, f := range c.Fields {
			value := cmp.Or(f.New, "(none)")
			if f.Secret {
				value = "(secret)"
			} else if c.Action == "change" {
				value = cmp.Or(f.Old, "(none)") + " → " + value
			}
			fmt.Fprintf(w, "    %s: %s\n", plain(f.Name), plain(value))
		}
	}
	if r.FurtherRates > 0 {
		fmt.Fprintf(w, "Further changes of rates: %d.\n", r.FurtherRates)
	}
	switch {
	case len(r.Changes) == 0:
		fmt.Fprintln(w, "No changes.")
	case r.DryRun:
		fmt.Fprintf(w, "%d to add, %d to change, %d to remove.\n", r.Added, r.Changed, r.Removed)
	default:
		fmt.Fprintf(w, "%d added, %d changed, %d removed.\n", r.Added, r.Changed, r.Removed)
	}
	if r.Unlisted > 0 {
		fmt.Fprintf(w, "Objects that the files lack: %d. They stay; conclave diff --prune lists them.\n", r.Unlisted)
	}
}

func printGenerated(w io.Writer, r v1.ConfigurationReport) {
	switch {
	case len(r.Secrets) == 0:
	case r.DryRun:
		fmt.Fprintf(w, "Secrets that the node will generate: %d. Only apply --show-secrets prints them.\n", len(r.Secrets))
	case r.Secrets[0].Value == "":
		fmt.Fprintf(w, "Secrets that were generated, and are not shown without --show-secrets: %d, such as that of %s. Reset those that you need.\n",
			len(r.Secrets), objectPath(r.Secrets[0].ConfigurationObject))
	default:
		fmt.Fprintln(w, "Generated secrets, which are not shown again:")
		for _, secret := range r.Secrets {
			fmt.Fprintf(w, "  %s: %s\n", objectPath(secret.ConfigurationObject), plain(secret.Value))
		}
	}
}
