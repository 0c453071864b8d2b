package configfile

import (
	"cmp"
	"fmt"
	"maps"
	"reflect"
	"slices"
	"strconv"

	"github.com/conclave-voice/conclave/api/configfile/shape"
	"github.com/conclave-voice/conclave/api/v1"
	"github.com/conclave-voice/conclave/internal/telephone"
)

// codeSpace is a key of numbers and rooms. The default of a block is its first number.
const codeSpace = "code-space"

// textSize is about the memory of a text besides its bytes.
const textSize = 64

// block adds an entry for each number of a block such as +49 89 55502 00-99. It reports false for a single number.
func (l *loader) block(e *entry) bool {
	numbers, err := l.config.Country.Block(e.given.text("number"))
	if err != nil {
		l.fail(e.at, "number: %s", err)
	}
	size := 0
	for _, text := range shape.Texts(map[string]any(e.given)) {
		size += len(text) + textSize
	}
	if !l.count(e.at, size*len(numbers)) {
		return true
	}
	for _, number := range numbers {
		one := *e
		one.given = maps.Clone(e.given)
		one.given["number"], one.given[codeSpace] = number, cmp.Or(e.given.text(codeSpace), numbers[0])
		l.add(&one)
	}
	return err != nil || numbers != nil
}

// minBlock is the fewest numbers that an export writes as a block.
const minBlock = 10

// joinBlocks replaces each run of consecutive numbers with equal settings by one block. The numbers are sorted.
func (s *session) joinBlocks(numbers []values) (joined []values) {
	for len(numbers) > 0 {
		n := 1
		for n < min(len(numbers), telephone.MaxBlock) && follows(numbers[n-1], numbers[n]) {
			n++
		}
		run := numbers[:n]
		if n >= minBlock {
			text := run[0].text("number") + ".." + run[n-1].text("number")
			if block, _ := s.config.Country.Block(text); len(block) == n {
				run[0]["number"], run = text, run[:1]
			}
		}
		joined, numbers = append(joined, run...), numbers[n:]
	}
	return joined
}

// follows reports whether b is a with the next number.
func follows(a, b values) bool {
	first, _ := strconv.ParseInt(a.text("number"), 10, 64)
	next := maps.Clone(a)
	next["number"], next[codeSpace] = fmt.Sprintf("+%d", first+1), cmp.Or(a.text(codeSpace), fmt.Sprint(first))
	return reflect.DeepEqual(next, b)
}

// joinChanges makes one change of those that do the same to consecutive numbers.
func joinChanges(changes []v1.ConfigurationChange) (joined []v1.ConfigurationChange) {
	for len(changes) > 0 {
		first, n := changes[0], 1
		start, _ := strconv.ParseInt(first.Name, 10, 64)
		sharedSpace := v1.FieldChange{Name: codeSpace, New: fmt.Sprint(start)}
		for ; first.Kind == numbersKey && n < len(changes); n++ {
			next := changes[n]
			own := slices.DeleteFunc(slices.Clone(next.Fields), func(f v1.FieldChange) bool { return f == sharedSpace })
			if next.Name != fmt.Sprintf("+%d", start+int64(n)) || next.Kind != first.Kind || next.Customer != first.Customer ||
				next.Action != first.Action || !slices.Equal(own, first.Fields) {
				break
			}
		}
		if n > 1 {
			first.Name += ".." + changes[n-1].Name
		}
		joined, changes = append(joined, first), changes[n:]
	}
	return joined
}
