package sheets

import (
	"fmt"
	"slices"
	"strings"
	"testing"
)

func TestNumbersOfAddressBooks(t *testing.T) {
	const (
		google  = "First Name,Last Name,Phone 1 - Label,Phone 1 - Value,Phone 2 - Label,Phone 2 - Value,Phone 3 - Label,Phone 3 - Value\n"
		older   = "Name,Phone 1 - Type,Phone 1 - Value,Organization 1 - Name\n"
		outlook = "First Name,Company,Home Phone,Business Phone,Mobile Phone,Business Fax,Company Main Phone\n"
	)
	for name, c := range map[string]struct {
		file    string
		mapping Mapping
		want    string // name, company, number and mobile
		surplus bool
	}{
		"the mobile first":      {file: google + "Ada,Alt,* Mobile,171,Work,40,,", want: "Ada Alt||40|171"},
		"a fax":                 {file: google + "Ada,Alt,Work Fax,49,Pager,48,Work,40", want: "Ada Alt||40|"},
		"two in a cell":         {file: google + "Ada,Alt,Work,40 ::: 41,,,,", want: "Ada Alt||40|", surplus: true},
		"the same one twice":    {file: google + "Ada,Alt,Work,40,Main,40,,", want: "Ada Alt||40|"},
		"no labels":             {file: google + "Ada,Alt,,40,,171,,", want: "Ada Alt||40|171"},
		"older headings":        {file: older + "Ada Alt,Mobile,171,Nord", want: "Ada Alt|Nord||171"},
		"only a private number": {file: outlook + "Ada,,30,,,49,", want: "Ada||30|"},
		"business comes first":  {file: outlook + "Ada,,30,40,171,49,", want: "Ada||40|171", surplus: true},
		"a company":             {file: outlook + ",Taxi,,,,,40", want: "Taxi|Taxi|40|"},
		"an ignored column":     {file: outlook + "Ada,,30,,171,,", mapping: Mapping{Ignore: []string{"Home Phone"}}, want: "Ada|||171"},
		"a mapped column": {
			file: outlook + "Ada,,30,,,,", mapping: Mapping{Columns: map[string]string{"mobile": "Home Phone"}}, want: "Ada|||30"},
	} {
		tables, err := Parser.Do(ParserOptions("", ""), []byte(c.file+"\n"))
		if err != nil {
			t.Fatal(err)
		}
		p, err := Importer{Kind: Contacts, Mapping: c.mapping}.newPlan(tables, "")
		if err != nil || len(p.steps) != 1 {
			t.Errorf("%s: the row is not read: %v", name, err)
			continue
		}
		row := p.steps[0]
		if got := fmt.Sprintf("%s|%s|%s|%s", row.Name(), row.Cell("company"), row.Cell("number"), row.Cell("mobile")); got != c.want {
			t.Errorf("%s: %s, want %s", name, got, c.want)
		}
		if warnings := p.remarks.warnings(); len(warnings) > 0 != c.surplus {
			t.Errorf("%s: warnings %q", name, warnings)
		}
		if slices.ContainsFunc(p.ignored, func(heading string) bool { return strings.HasPrefix(heading, "Phone ") }) {
			t.Errorf("%s: %q are reported as not read", name, p.ignored)
		}
	}
}
