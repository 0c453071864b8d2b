package scenario

import (
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/conclave-voice/conclave/testenv/lab"
	"github.com/conclave-voice/conclave/testenv/wan"
)

// option is a parameter of a fault, written after a comma.
type option struct {
	read  func(f *Fault, phrase string) (is bool, err error)
	write func(f Fault) string // empty: omitted
}

// valued is an option that is a word and a value.
func valued[T comparable](word string, field func(*Fault) *T, read func(string) (T, error), write func(T) string) option {
	return option{
		func(f *Fault, phrase string) (is bool, err error) {
			text, is := strings.CutPrefix(phrase, word+" ")
			if is {
				*field(f), err = read(text)
			}
			return is, err
		},
		func(f Fault) string {
			var none T
			if value := *field(&f); value != none {
				return word + " " + write(value)
			}
			return ""
		},
	}
}

// timed is an option with a duration.
func timed(word string, field func(*Fault) *time.Duration) option {
	return valued(word, field, func(s string) (time.Duration, error) {
		d, err := time.ParseDuration(s)
		if err != nil {
			err = errors.New("write a time with its unit, such as 4s or 500ms")
		}
		return d, err
	}, Duration)
}

// shared has a share, written as a percentage.
func shared(word string, field func(*Fault) *float64) option {
	return valued(word, field, wan.ParseShare, wan.ShareText)
}

// flag is an option without a value.
func flag(words string, field func(*Fault) *bool) option {
	return option{
		func(f *Fault, phrase string) (bool, error) {
			is := phrase == words
			*field(f) = *field(f) || is
			return is, nil
		},
		func(f Fault) string {
			if *field(&f) {
				return words
			}
			return ""
		},
	}
}

// The options of faults.
var (
	only     = valued("only", func(f *Fault) *string { return &f.Only }, class, func(s string) string { return s })
	every    = timed("every", func(f *Fault) *time.Duration { return &f.Every })
	newDisk  = flag("new disk", func(f *Fault) *bool { return &f.NewDisk })
	share    = shared("to", func(f *Fault) *float64 { return &f.To })
	ahead    = timed("ahead", func(f *Fault) *time.Duration { return &f.Ahead })
	drift    = shared("drift", func(f *Fault) *float64 { return &f.Drift })
	slow     = timed("slow", func(f *Fault) *time.Duration { return &f.Slow })
	full     = flag("full", func(f *Fault) *bool { return &f.Full })
	readOnly = flag("read-only", func(f *Fault) *bool { return &f.ReadOnly })
	failing  = flag("failing", func(f *Fault) *bool { return &f.Failing })
	silent   = flag("silent", func(f *Fault) *bool { return &f.Silent })
	refuse   = flag("refuse", func(f *Fault) *bool { return &f.Refuse })
	conflict = shared("conflict", func(f *Fault) *float64 { return &f.Conflict })
	doubt    = shared("doubt", func(f *Fault) *float64 { return &f.Doubt })
	after    = timed("after", func(f *Fault) *time.Duration { return &f.After })
	snapshot = flag("snapshot", func(f *Fault) *bool { return &f.Snapshot })
	dump     = flag("dump", func(f *Fault) *bool { return &f.Dump })

	// does covers all impairments of a link.
	does = option{
		func(f *Fault, phrase string) (bool, error) {
			err := f.Does.Set(phrase)
			return err == nil, err
		},
		func(f Fault) string {
			if f.Does == (wan.Impairment{}) {
				return ""
			}
			return f.Does.String()
		},
	}
)

// class is a class of packets.
func class(name string) (string, error) {
	var names []string
	for _, c := range lab.Classes() {
		names = append(names, c.Name)
	}
	if !slices.Contains(names, name) {
		return name, fmt.Errorf("there is no class %q of packets: there are %s", name, strings.Join(names, ", "))
	}
	return name, nil
}
