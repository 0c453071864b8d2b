package cli

import (
	"errors"
	"fmt"
	"io"
	"text/tabwriter"

	"github.com/conclave-voice/conclave/api/v1"
)

var errNoPasswords = errors.New("no password was generated")

// savePasswords runs an import that fills in a report, and moves the generated passwords from there to a new file. They cannot be asked
// for again. So the file is created first, and they stay in the report if it cannot be written.
func savePasswords(t task, name string, r *v1.Import, upload func() error) error {
	err := writeNew(name, t.w, func(w io.Writer) error {
		if err := upload(); err != nil {
			return err
		} else if r.PasswordFile == "" {
			return errNoPasswords
		}
		_, err := io.WriteString(w, r.PasswordFile)
		return err
	})
	switch {
	case errors.Is(err, errNoPasswords):
		return nil
	case err != nil && r.PasswordFile != "":
		return errors.Join(showImport(t.printer, *r), fmt.Errorf("the users are imported, but their passwords are not saved: %w", err))
	case err != nil:
		return err
	}
	r.PasswordFile = ""
	for i := range r.Lines {
		r.Lines[i].Password = ""
	}
	if !t.json {
		fmt.Fprintf(t.w, "The generated passwords are in %s.\n", name)
	}
	return nil
}

// listPasswords writes the generated passwords as the rows of a table.
func listPasswords(t *tabwriter.Writer, r v1.Import) {
	if r.PasswordFile == "" {
		return
	}
	fmt.Fprintln(t, "USERNAME\tPASSWORD")
	for _, l := range r.Lines {
		if l.Password != "" {
			fmt.Fprintf(t, "%s\t%s\n", plain(l.Name), l.Password)
		}
	}
}
