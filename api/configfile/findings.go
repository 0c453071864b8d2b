package configfile

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/conclave-voice/conclave/api/configfile/shape"
	"github.com/conclave-voice/conclave/api/configfile/syntax"
	"github.com/conclave-voice/conclave/api/v1"
)

// maxProblems bounds the errors of a report, and its warnings.
const maxProblems = 1000

// findings are the results of a session, besides the changes on its stage.
type findings struct {
	errors, warnings []v1.ConfigurationProblem
	// requests counts those that have changed the stage, or may have.
	requests int
	// edited is set once a request has changed an existing object.
	edited bool
	// comparedSecret is set once a secret of the files has been compared with a stored one.
	comparedSecret bool
	// report has the changes of rates, until those of the objects are added.
	report v1.ConfigurationReport
}

func (f *findings) fail(at syntax.Position, format string, args ...any) {
	if !f.gaveUp() {
		f.errors = append(f.errors, at.Problem(format, args...))
	}
}

func (f *findings) warn(at syntax.Position, format string, args ...any) {
	if len(f.warnings) < maxProblems {
		f.warnings = append(f.warnings, at.Problem(format, args...))
	}
}

// gaveUp reports whether there are too many errors to look for more.
func (f *findings) gaveUp() bool { return len(f.errors) >= maxProblems }

// sorted returns problems by file and line, each once.
func sorted(problems []v1.ConfigurationProblem) []v1.ConfigurationProblem {
	slices.SortFunc(problems, func(a, b v1.ConfigurationProblem) int {
		return cmp.Or(cmp.Compare(a.File, b.File), cmp.Compare(a.Line, b.Line), cmp.Compare(a.Message, b.Message))
	})
	problems = slices.Compact(problems)
	return problems[:min(len(problems), maxProblems)]
}

// String names an entry in messages.
func (e *entry) String() string {
	if e.kind.isSettings() {
		return e.kind.noun
	}
	return fmt.Sprintf("%s %.100q", e.kind.noun, e.hide(e.kind.nameOf(e.given)))
}

// hide takes the texts that references have supplied out of a message.
func (e *entry) hide(message string) string {
	var pairs []string
	for _, from := range e.sources {
		quoted := strconv.Quote(from.text)
		for _, form := range []string{from.text, quoted[1 : len(quoted)-1], conceal("", from.text)} {
			if form != "" && strings.Contains(message, form) {
				pairs = append(pairs, form, secretMark)
			}
		}
	}
	return strings.NewReplacer(pairs...).Replace(message)
}

// reportFailures turns the failures of entries into errors. It leaves out those that only follow from an object that could not be added.
func (s *session) reportFailures(entries []*entry) {
	missing := missingNames(entries)
	for _, withConsequences := range []bool{false, true} {
		for _, e := range entries {
			for _, err := range leaves(e.failure) {
				if s.gaveUp() {
					return
				}
				if f, message := e.explain(err); withConsequences || err != errReported && !e.followsFrom(missing, f, message) {
					s.fail(e.positionOf(f), "%s: %s", e, e.hide(message))
				}
			}
		}
		if len(s.errors) > 0 {
			return
		}
	}
}

// missingNames returns the names of the objects that could not be added, and of their lists.
func missingNames(entries []*entry) map[string]bool {
	missing := map[string]bool{}
	for _, e := range entries {
		if e.failure != nil && e.object == nil {
			missing[strings.TrimPrefix(e.kind.nameOf(e.given), "+")], missing[e.given.text("extension")] = true, true
			missing[e.kind.key+" of "+e.customerName()] = true
		}
	}
	delete(missing, "")
	return missing
}

// leaves returns the errors that errors.Join has joined.
func leaves(err error) (list []error) {
	joined, is := err.(interface{ Unwrap() []error })
	if !is {
		return slices.DeleteFunc([]error{err}, func(err error) bool { return err == nil })
	}
	for _, inner := range joined.Unwrap() {
		list = append(list, leaves(inner)...)
	}
	return list
}

// positionOf returns the line of a field, which may be nil, or else that of the entry.
func (e *entry) positionOf(f *field) syntax.Position {
	if f == nil || e.lines[f.key] == 0 {
		return e.at
	}
	return syntax.Position{File: e.at.File, Line: e.lines[f.key]}
}

// plainWords rewrites the texts that the API's validator has for programmers.
var plainWords = strings.NewReplacer("; check the id", "", "expected required property", "add the key", " to be present", "",
	"expected array length >=", "the number of items must be at least", "expected array length <=", "the number of items must be at most",
	"expected length >=", "the number of characters must be at least", "expected length <=", "the number of characters must be at most",
	"expected number >=", "write at least", "expected number <=", "write at most", "expected string to be", "write")

// explain returns the field that an error is about, or nil, and the message with the file's keys in place of the API's names.
func (e *entry) explain(err error) (about *field, message string) {
	if unknown, is := err.(*unknownName); is {
		return unknown.field, err.Error()
	}
	refused, _ := errors.AsType[*refusal](err)
	message = plainWords.Replace(err.Error())
	best := 0
	for i, f := range e.kind.fields {
		name, score := cmp.Or(f.path, f.key), 0
		switch {
		case refused.path == name || strings.HasPrefix(refused.path, name+".") || strings.HasPrefix(refused.path, name+"["):
			score = 4
		case e.lines[f.key] == 0 || i == 0 && !e.kind.isSettings(): // most messages have the object's name
		case strings.HasPrefix(message, name), f.key == forwardingContact && strings.HasPrefix(message, "forwarding"):
			score = 3
		case len(e.quoted(f, message)) > 0:
			score = 2
		case strings.Contains(message, strings.ReplaceAll(f.key, "-", " ")):
			score = 1
		}
		if score > best {
			about, best = f, score
		}
		if name != strings.ToLower(name) {
			message = strings.ReplaceAll(message, name, f.key)
		}
	}
	return about, message
}

// quoted returns those texts of a field that a message quotes.
func (e *entry) quoted(f *field, message string) (texts []string) {
	for _, text := range shape.Texts(e.given[f.key]) {
		if bare := strings.TrimPrefix(text, roomPrefix); bare != "" && strings.Contains(message, `"`+bare+`"`) {
			texts = append(texts, bare)
		}
	}
	return texts
}

// followsFrom reports whether an error is about a reference to one of the missing objects.
func (e *entry) followsFrom(missing map[string]bool, f *field, message string) bool {
	switch {
	case f != nil && strings.HasPrefix(f.key, "emergency."): // it names users and numbers in any notation
		return missing[usersKey+" of "+e.customerName()] || missing[numbersKey+" of "+e.customerName()]
	case f == nil || f.key == "extension" || f == e.kind.fields[0] && f.refers == "":
		return false
	case f.refers == accountsKey && e.given[f.key] == nil:
		return missing[accountsKey+" of "+e.customerName()]
	}
	return slices.ContainsFunc(e.quoted(f, message), func(text string) bool {
		return missing[strings.TrimPrefix(text, "+")] && text != e.kind.nameOf(e.given)
	})
}
