package script

import (
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"

	"go.yaml.in/yaml/v4"

	"github.com/conclave-voice/conclave/jambonz/verb"
)

// maxProblems bounds the result of Problems.
const maxProblems = 20

// maxMailboxes bounds the result of Mailboxes, because each costs queries.
const maxMailboxes = 100

// Problem is an error in a script.
type Problem struct {
	Line    int // from 1; 0 if it concerns no single line
	Message string
}

func (p Problem) Error() string {
	if p.Line == 0 {
		return p.Message
	}
	return fmt.Sprintf("the script, line %d: %s", p.Line, p.Message)
}

// ProblemOf returns an error of this package with its line, if it has one.
func ProblemOf(err error) Problem {
	p := Problem{Message: err.Error()}
	errors.As(err, &p)
	return p
}

// unreadable converts an error of the YAML library.
func unreadable(err error) Problem {
	if p := (Problem{}); errors.As(err, &p) {
		return p
	}
	var syntax *yaml.LoadError
	if !errors.As(err, &syntax) || syntax.Mark.Line == 0 {
		text := strings.Join(strings.Fields(strings.TrimPrefix(err.Error(), "yaml:")), " ")
		return Problem{Message: fmt.Sprintf("the script cannot be read: %.1000s", text)}
	}
	p := Problem{Line: syntax.Mark.Line, Message: fmt.Sprintf("invalid YAML: %.1000s", syntax.Message)}
	if begin := syntax.ContextMark.Line; begin > 0 && begin != p.Line { // as for a bracket that is never closed
		p.Message += fmt.Sprintf(", %s that begins in line %d", syntax.ContextMsg, begin)
	}
	return p
}

// Check returns the first of the script's Problems, or nil.
func (s *Script) Check() error {
	if problems := s.Problems(); len(problems) > 0 {
		return problems[0]
	}
	return nil
}

// Problems tries each verb that some call may reach, and returns the first errors, sorted by line.
func (s *Script) Problems() (problems []Problem) {
	f := s.trialFiller()
	for _, hook := range slices.Sorted(maps.Keys(s.Hooks)) {
		verbs, bytes := 0, 0 // that every call gets
		for _, step := range s.Hooks[hook] {
			f.unknown = nil
			size, err := s.check(step, f)
			if err != nil {
				problems = append(problems, Problem{Line: step.line, Message: err.Error()})
			}
			if len(problems) >= maxProblems || f.exceeded() != nil {
				return byLine(problems)
			}
			if size > 0 && (len(step.when) == 0 || s.decides(step.when)) && (len(step.not) == 0 || s.decides(step.not)) {
				verbs, bytes = verbs+1, bytes+size
			}
		}
		switch {
		case verbs > verb.MaxVerbs:
			problems = append(problems, ProblemOf(
				fmt.Errorf("the hook %.64q has %d verbs, and the limit is %d; split it with a redirect", hook, verbs, verb.MaxVerbs)))
		case bytes > verb.MaxBytes:
			problems = append(problems, ProblemOf(errHookSize(hook)))
		}
	}
	return byLine(problems)
}

func byLine(problems []Problem) []Problem {
	slices.SortStableFunc(problems, func(a, b Problem) int { return a.Line - b.Line })
	return slices.Compact(problems) // an alias repeats its line
}

// trialFiller has a value for each of the Facts.
func (s *Script) trialFiller() *filler {
	facts := map[string]string{}
	for _, name := range Facts {
		facts[name] = "1"
	}
	return s.filler(facts)
}

// FirstSpeech returns the first line with a verb that needs text-to-speech, or 0.
func (s *Script) FirstSpeech() (line int) {
	for _, steps := range s.Hooks {
		for _, step := range steps {
			if speaks(step.properties) && (line == 0 || step.line < line) {
				line = step.line
			}
		}
	}
	return line
}

// speaks reports whether a verb is say, or has a text to say, as gather, dub and the tracks of dial can.
func speaks(properties map[string]any) bool {
	tracks, _ := properties["dub"].([]any)
	return properties["verb"] == "say" || properties["say"] != nil || slices.ContainsFunc(tracks, func(track any) bool {
		dub, _ := track.(map[string]any)
		return dub["say"] != nil
	})
}

// Mailbox is one that a voicemail verb names.
type Mailbox struct {
	Line int
	Name string
}

// Mailboxes returns the first mailboxes that some call may reach, by line. It leaves out those whose name depends on the call.
func (s *Script) Mailboxes() (list []Mailbox) {
	trial, bare := s.trialFiller(), s.filler(nil)
	for _, steps := range s.Hooks {
		for _, step := range steps {
			written, _ := step.properties["mailbox"].(string)
			name := bare.text(written)
			if name == "" || name != trial.text(written) {
				continue
			}
			if size, _ := s.check(step, trial); size > 0 { // Problems has the error
				list = append(list, Mailbox{step.line, name})
			}
		}
	}
	slices.SortFunc(list, func(a, b Mailbox) int { return a.Line - b.Line })
	list = slices.Compact(list)
	return list[:min(len(list), maxMailboxes)]
}
