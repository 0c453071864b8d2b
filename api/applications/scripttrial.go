package applications

import (
	"time"

	"github.com/conclave-voice/conclave/internal/isolate"
	"github.com/conclave-voice/conclave/jambonz/script"
)

// scriptTrial has the variables with which a script is checked.
type scriptTrial struct {
	Variables map[string]string // all that the application has
	Given     map[string]string // those of this request
	Alone     bool              // no server could use a variable that the script lacks
}

// scriptResult is the result of a script trial.
type scriptResult struct {
	Problems    []script.Problem
	Unused      []string // variables of an earlier script that nothing uses any more
	FirstSpeech int      // the first line that needs text-to-speech, or 0
	Mailboxes   []script.Mailbox
}

// tryScript runs in a child process, so a script has proved to be little work before any call reads it in the node.
var tryScript = isolate.Task[scriptTrial, scriptResult]{Name: "script", Time: 2 * time.Second, Do: scriptTrial.run}

func init() { tryScript.ServeIfChild() }

func (t scriptTrial) run(text []byte) (result scriptResult, _ error) {
	read, err := script.Read(string(text), t.Variables)
	if err != nil {
		return scriptResult{Problems: []script.Problem{script.ProblemOf(err)}}, nil
	}
	if t.Alone {
		for name := range t.Variables {
			if _, given := t.Given[name]; !given && !read.Has(name) {
				result.Unused = append(result.Unused, name)
				delete(t.Variables, name)
			}
		}
		if err := read.Knows(t.Variables); err != nil {
			result.Problems = append(result.Problems, script.ProblemOf(err))
		}
	}
	result.Problems, result.FirstSpeech = append(result.Problems, read.Problems()...), read.FirstSpeech()
	result.Mailboxes = read.Mailboxes()
	return result, nil
}

// warnings returns what would fail in a call on a node that has, or lacks, text-to-speech.
func (r scriptResult) warnings(speech bool) []script.Problem {
	if speech || r.FirstSpeech == 0 {
		return nil
	}
	return []script.Problem{{Line: r.FirstSpeech, Message: "callers will not hear this or any other text, because text-to-speech is " +
		"not set up; play sound files instead, or ask the operator to configure the setting speech"}}
}
