package fields

import (
	"cmp"
	"fmt"
	"strings"
	"testing"

	"github.com/conclave-voice/conclave/testenv/generated"
)

const referenceHead = `# Fields of the catalogue

Each table has the fields of one resource, with their names in the API, at the command line, in spreadsheets and in the portal.
The key is a field's short name. The type is that of the API, whose OpenAPI document has the limits.

A field without a flag is an argument of a command, or only the API has it. Not every command of a resource has every flag: see its help.
A flag with † takes its value in another form, such as a file, a duration or a prompt. The portal has further inputs, such as pickers.

<!-- Generated from api/fields by: go test ./api/fields -update -->
`

func referencePage() string {
	code := func(prefix, text string) string {
		if text == "" {
			return ""
		}
		return "`" + prefix + text + "`"
	}
	escape := strings.NewReplacer("`", "", "|", `\|`, "*", `\*`, "<", `\<`, "\n", " ").Replace
	var page strings.Builder
	page.WriteString(referenceHead)
	for _, table := range All() {
		fmt.Fprintf(&page, "\n## %s\n\n| key | type | API | flag | column | portal | meaning |\n|---|---|---|---|---|---|---|\n", table.Name)
		for _, f := range table.Fields {
			flagName := code("--", f.Flag)
			if f.Flag != "" && f.Usage+f.EditUsage == "" && f.Path != "name" {
				flagName += " †"
			}
			if f.FormerFlag != "" {
				flagName += ", formerly " + code("--", f.FormerFlag)
			}
			if table.Writable(f) {
				fmt.Fprintf(&page, "| %s | %s | %s | %s | %s | %s | %s |\n", f.Key(), f.Kind, code("", f.Path), flagName, f.Column,
					f.Control.Label, escape(cmp.Or(f.Usage, table.Tag(f, "doc"), f.EditUsage)))
			}
		}
	}
	return page.String()
}

func TestReferencePage(t *testing.T) {
	generated.Check(t, "../../docs/operator/fields.md", referencePage())
}
