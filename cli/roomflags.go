package cli

import (
	"time"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/conclave-voice/conclave/api/roomfield"
	"github.com/conclave-voice/conclave/api/v1"
)

// roomFlags are the flags of a room's settings: one for each of roomfield.All.
type roomFlags []roomFlag

type roomFlag struct {
	field roomfield.Field
	value func() any // as the API takes it
}

func addRoomFlags(cmd *cobra.Command) (flags roomFlags) {
	for _, field := range roomfield.All() {
		flags = append(flags, roomFlag{field, addRoomFlag(cmd.Flags(), field)})
	}
	return flags
}

func addRoomFlag(flags *pflag.FlagSet, f roomfield.Field) (value func() any) {
	switch f.Kind {
	case roomfield.Bool:
		return valueAt(flags.Bool(f.Flag, f.Default().(bool), f.Usage))
	case roomfield.Int:
		return valueAt(flags.Int(f.Flag, f.Default().(int), f.Usage))
	case roomfield.Duration:
		d := flags.Duration(f.Flag, 0, f.Usage)
		return func() any { return int(*d / time.Second) }
	case roomfield.List:
		return valueAt(flags.StringSlice(f.Flag, nil, f.Usage))
	case roomfield.Dates: // a date may contain a comma
		return valueAt(flags.StringArray(f.Flag, nil, f.Usage))
	case roomfield.Map:
		return valueAt(flags.StringToString(f.Flag, nil, f.Usage))
	}
	return valueAt(flags.String(f.Flag, "", f.Usage))
}

func valueAt[T any](p *T) func() any { return func() any { return *p } }

// given returns the settings whose flags were given.
func (flags roomFlags) given(t task) (settings v1.RoomSettings) {
	for _, flag := range flags {
		if t.cmd.Flags().Changed(flag.field.Flag) {
			flag.field.Set(&settings, flag.value())
		}
	}
	return settings
}
