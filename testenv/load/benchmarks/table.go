package main

import (
	"fmt"
	"math"
	"os"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"github.com/conclave-voice/conclave/testenv/figure"
)

// placeholder is {LOAD.FIGURE}, or {LOAD.FIGURE / LOAD.FIGURE} for a ratio within each round.
var placeholder = regexp.MustCompile(`\{[^}]+\}`)

func operands(placeholder string) []string {
	return strings.Split(strings.Trim(placeholder, "{}"), " / ")
}

// round has the figures of each load.
type round map[string]figure.Set

func (r round) lookUp(operand string) (float64, bool) {
	load, name, _ := strings.Cut(operand, ".")
	value, found := r[load][name]
	return value, found
}

func (r round) value(placeholder string) (float64, bool) {
	names := operands(placeholder)
	value, found := r.lookUp(names[0])
	if len(names) == 1 {
		return value, found
	}
	divisor, _ := r.lookUp(names[1])
	return value / divisor, found && divisor != 0
}

// check returns an error if a load lacks a figure of the table, as a test does that was skipped or renamed.
func (r round) check(table, load string) error {
	for _, p := range placeholder.FindAllString(table, -1) {
		for _, operand := range operands(p) {
			if _, found := r.lookUp(operand); !found && strings.HasPrefix(operand, load+".") {
				return fmt.Errorf("the figure %q is missing", operand)
			}
		}
	}
	return nil
}

// fill replaces each placeholder by its median and range.
func fill(table string, rounds []round) string {
	return placeholder.ReplaceAllStringFunc(strings.TrimSpace(table), func(p string) string {
		var values []float64
		for _, r := range rounds {
			if value, found := r.value(p); found {
				values = append(values, value)
			}
		}
		if len(values) == 0 {
			return "not measured"
		}
		low, high := format(slices.Min(values)), format(slices.Max(values))
		if low == high {
			return low
		}
		return fmt.Sprintf("%s (%s to %s)", format(figure.Median(values)), low, high)
	})
}

// format keeps about three digits.
func format(value float64) string {
	if n := int(math.Round(value)); n >= 1000 {
		return fmt.Sprintf("%d,%03d", n/1000, n%1000)
	}
	scale := 100.0
	switch {
	case value >= 100:
		scale = 1
	case value >= 10:
		scale = 10
	}
	return strconv.FormatFloat(math.Round(value*scale)/scale, 'f', -1, 64)
}

// update replaces the text between a section's markers in a page.
func update(path, section, text string) error {
	page, err := os.ReadFile(path)
	if err != nil {
		return fmt.Errorf("update the tables: %w", err)
	}
	begin, end := "<!-- "+section+" -->", "<!-- /"+section+" -->"
	before, rest, _ := strings.Cut(string(page), begin)
	_, after, found := strings.Cut(rest, end)
	if !found {
		return fmt.Errorf("update %s: add the lines %s and %s", path, begin, end)
	}
	return os.WriteFile(path, []byte(before+begin+"\n\n"+text+"\n\n"+end+after), 0o644)
}
