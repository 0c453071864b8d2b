package settings

import (
	"fmt"
	"strings"

	"github.com/spf13/pflag"

	"github.com/conclave-voice/conclave/server"
)

// exampleWidth is how many characters a line of the example has at most.
const exampleWidth = 96

// Example returns a configuration file that documents every key. All but data are commented out with their defaults, so the file changes
// nothing until edited.
func Example() string {
	var b strings.Builder
	b.WriteString(`# Configuration of a Conclave node. Remove the # before a key to set it; other keys keep their
# defaults, which are shown. Only sip or domain must be set.`)
	c, l := server.RunConfig(), Log{Level: "info"}
	f := pflag.NewFlagSet("", pflag.ContinueOnError)
	Bind(f, &c, &l)
	section := ""
	for _, k := range keys(&c, &l) {
		if k.section != section {
			section = k.section
			fmt.Fprintf(&b, "\n\n## %s\n", section)
		}
		flag := f.Lookup(k.name)
		what, usage := pflag.UnquoteUsage(flag)
		value := flag.DefValue
		if Varies(k.name) || value == "" {
			value = what
		}
		if k.name == "data" { // not that of whoever reads the file
			fmt.Fprintf(&b, "\n%sdata: %s\n", comment(usage), server.SystemData)
			continue
		}
		fmt.Fprintf(&b, "\n%s#%s: %s\n", comment(usage), k.name, value)
	}
	return b.String()
}

// comment breaks text into lines of a comment.
func comment(text string) string {
	var b strings.Builder
	line := "#"
	for word := range strings.FieldsSeq(text) {
		if len(line)+1+len(word) > exampleWidth {
			b.WriteString(line + "\n")
			line = "#"
		}
		line += " " + word
	}
	return b.String() + line + "\n"
}
