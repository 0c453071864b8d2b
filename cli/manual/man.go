package manual

import (
	"fmt"
	"strings"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/conclave-voice/conclave/server/settings"
)

// pages are the man pages of a program by their names: conclave-rooms-add.
func pages(root *cobra.Command) map[string]string {
	list := map[string]string{}
	each(root, func(c *cobra.Command) {
		if !c.Hidden && !c.IsAdditionalHelpTopicCommand() {
			list[pageName(c)] = page(c)
		}
	})
	return list
}

func pageName(c *cobra.Command) string { return strings.ReplaceAll(c.CommandPath(), " ", "-") }

// page is the man page of a command, in the macros of man(7).
func page(c *cobra.Command) string {
	var b strings.Builder
	fmt.Fprintf(&b, ".TH %s 1 \"\" Conclave \"Conclave\"\n.SH NAME\n%s \\- %s\n", quoted(strings.ToUpper(pageName(c))), escaped(pageName(c)), escaped(c.Short))
	fmt.Fprintf(&b, ".SH SYNOPSIS\n%s\n", escaped(c.UseLine()))
	if c.Long != "" {
		fmt.Fprintf(&b, ".SH DESCRIPTION\n%s", prose(c.Long))
	}
	c.InitDefaultHelpFlag()
	flags(&b, "OPTIONS", c.NonInheritedFlags())
	flags(&b, "OPTIONS OF ALL THESE COMMANDS", c.InheritedFlags())
	if c.Example != "" {
		fmt.Fprintf(&b, ".SH EXAMPLES\n.nf\n%s\n.fi\n", escaped(c.Example))
	}
	var also []string
	if c.HasParent() {
		also = append(also, pageName(c.Parent()))
	}
	for _, below := range c.Commands() {
		if !below.Hidden && !below.IsAdditionalHelpTopicCommand() {
			also = append(also, pageName(below))
		}
	}
	for i, name := range also {
		also[i] = fmt.Sprintf("\\fB%s\\fP(1)", escaped(name))
	}
	if len(also) > 0 {
		fmt.Fprintf(&b, ".SH SEE ALSO\n%s\n", strings.Join(also, ",\n"))
	}
	return b.String()
}

// prose is text whose paragraphs are filled, but for lines that are indented.
func prose(text string) string {
	var b strings.Builder
	for paragraph := range strings.SplitSeq(strings.Trim(text, "\n"), "\n\n") {
		if strings.HasPrefix(paragraph, " ") {
			fmt.Fprintf(&b, ".PP\n.nf\n%s\n.fi\n", escaped(paragraph))
		} else {
			fmt.Fprintf(&b, ".PP\n%s\n", escaped(paragraph))
		}
	}
	return b.String()
}

func flags(b *strings.Builder, title string, set *pflag.FlagSet) {
	if !set.HasAvailableFlags() {
		return
	}
	fmt.Fprintf(b, ".SH %s\n", title)
	set.VisitAll(func(f *pflag.Flag) {
		if f.Hidden {
			return
		}
		value, usage := pflag.UnquoteUsage(f)
		name := "--" + f.Name
		if f.Shorthand != "" {
			name = "-" + f.Shorthand + ", " + name
		}
		fmt.Fprintf(b, ".TP\n\\fB%s\\fP %s\n%s", escaped(name), escaped(value), escaped(usage))
		if f.DefValue != "" && f.DefValue != "false" && f.DefValue != "[]" && !settings.Varies(f.Name) {
			fmt.Fprintf(b, " (default %s)", escaped(f.DefValue))
		}
		b.WriteString("\n")
	})
}

// escaped is text in which troff sees no commands.
func escaped(text string) string {
	text = strings.NewReplacer(`\`, `\e`, "-", `\-`, "\n.", "\n\\&.", "\n'", "\n\\&'").Replace(text)
	if strings.HasPrefix(text, ".") || strings.HasPrefix(text, "'") {
		return `\&` + text
	}
	return text
}

func quoted(text string) string { return `"` + escaped(text) + `"` }
