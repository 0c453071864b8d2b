package cli

import (
	"cmp"
	"fmt"
	"reflect"
	"strconv"
	"strings"
	"time"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/conclave-voice/conclave/api/fields"
	"github.com/conclave-voice/conclave/store/money"
)

// addFlags gives a command that adds a resource a flag for each field of its table that the request has. request is a pointer, and is
// filled in before the command runs.
func addFlags(cmd *cobra.Command, table fields.Table, request any) *cobra.Command {
	return bindFlags(cmd, table, request, func(f fields.Field) string { return f.Usage })
}

// editFlags is addFlags for a command that edits a resource.
func editFlags(cmd *cobra.Command, table fields.Table, request any) *cobra.Command {
	return bindFlags(cmd, table, request, func(f fields.Field) string { return cmp.Or(f.EditUsage, f.Usage) })
}

func bindFlags(cmd *cobra.Command, table fields.Table, request any, usage func(fields.Field) string) *cobra.Command {
	var flags []fieldFlag
	for _, f := range table.Fields {
		if goType := f.TypeIn(request); goType != nil && usage(f) != "" {
			flags = append(flags, newFieldFlag(cmd.Flags(), f, goType, usage(f)))
			if f.FormerFlag != "" {
				keepFormerFlag(cmd.Flags(), f.FormerFlag, f.Flag)
			}
		}
	}
	run := cmd.RunE
	cmd.RunE = func(cmd *cobra.Command, args []string) error {
		for _, flag := range flags {
			if cmd.Flags().Changed(flag.Flag) || flag.Default != nil && !flag.optional {
				if err := flag.copyTo(request, table); err != nil {
					return err
				}
			}
		}
		return run(cmd, args)
	}
	return cmd
}

// keepFormerFlag makes the former name of a renamed flag work, without showing it in the help.
func keepFormerFlag(set *pflag.FlagSet, former, current string) {
	others := set.GetNormalizeFunc()
	set.SetNormalizeFunc(func(set *pflag.FlagSet, name string) pflag.NormalizedName {
		if name == former {
			name = current
		}
		return others(set, name)
	})
}

// fieldFlag is the flag of one field.
type fieldFlag struct {
	fields.Field
	optional bool // the request can leave it out
	value    any  // points to the parsed value
}

func newFieldFlag(set *pflag.FlagSet, f fields.Field, goType reflect.Type, usage string) fieldFlag {
	flag := fieldFlag{Field: f, optional: goType.Kind() == reflect.Pointer}
	if flag.optional {
		goType = goType.Elem()
	}
	switch {
	case f.Kind == fields.Bool:
		flag.value = set.Bool(f.Flag, defaultOf[bool](f), usage)
	case f.Kind == fields.Int:
		flag.value = set.Int(f.Flag, defaultOf[int](f), usage)
	case f.Kind == fields.Duration:
		flag.value = set.Duration(f.Flag, defaultOf[time.Duration](f), usage)
	case f.Kind == fields.List:
		flag.value = set.StringSlice(f.Flag, defaultOf[[]string](f), usage)
		list := set.Lookup(f.Flag)
		list.Value = multilineList{list.Value}
		list.DefValue = list.Value.String()
	case f.Kind == fields.Lines, f.Kind == fields.Dates: // a date may contain a comma
		flag.value = set.StringArray(f.Flag, nil, usage)
	case f.Kind == fields.Map:
		flag.value = set.StringToString(f.Flag, nil, usage)
	case goType == reflect.TypeFor[money.Amount](): // an amount that may be empty is a string
		amount := new(money.Amount)
		set.Var(amountFlag{amount}, f.Flag, usage)
		flag.value = amount
	default:
		flag.value = set.String(f.Flag, defaultOf[string](f), usage)
	}
	return flag
}

// multilineList takes line breaks as commas. The list flag of pflag silently drops all lines but the first.
type multilineList struct{ pflag.Value }

func (l multilineList) Set(text string) error {
	lines := strings.FieldsFunc(text, func(r rune) bool { return r == '\n' || r == '\r' })
	for i := range lines {
		lines[i] = strings.TrimSuffix(lines[i], ",")
	}
	return l.Value.Set(strings.Join(lines, ","))
}

// String is empty for an empty list, so that the help shows no default.
func (l multilineList) String() string { return strings.TrimPrefix(l.Value.String(), "[]") }

func defaultOf[T any](f fields.Field) (value T) {
	if f.Default != nil {
		value = f.Default.(T)
	}
	return value
}

func (f fieldFlag) copyTo(request any, table fields.Table) error {
	value := reflect.ValueOf(f.value).Elem().Interface()
	if d, isDuration := value.(time.Duration); isDuration {
		most, _ := strconv.Atoi(table.Tag(f.Field, "maximum")) // a test makes sure that each duration has one
		if limit := time.Duration(most) * time.Second; d%time.Second != 0 && !f.Truncates || d < 0 || d > limit {
			return fmt.Errorf("--%s %v: write whole seconds, from 0 up to %v", f.Flag, d, limit)
		}
		value = int(d / time.Second)
	}
	f.Set(request, value)
	return nil
}
