package api

import (
	"time"

	"github.com/conclave-voice/conclave/callflow/script"
	"github.com/conclave-voice/conclave/isolate"
)

// scriptTrial has the variables with which a script is checked.
type scriptTrial struct {
	Variables map[string]string // all that the application has
	Given     map[string]string // those of this request
	Alone     bool              // no server could use a variable that the script lacks
}

// tryScript runs in a child process, so a script has proved to be little work before any call reads it in the node.
var tryScript = isolate.Task[scriptTrial, []string]{Name: "script", Time: 2 * time.Second, Do: scriptTrial.run}

func init() { tryScript.ServeIfChild() }

// run checks a script. It returns the variables of an earlier script that nothing uses any more.
func (t scriptTrial) run(text []byte) (unused []string, err error) {
	read, err := script.Read(string(text), t.Variables)
	if err != nil {
		return nil, err
	}
	if !t.Alone {
		return nil, read.Check()
	}
	for name := range t.Variables {
		if _, given := t.Given[name]; !given && !read.Has(name) {
			unused = append(unused, name)
			delete(t.Variables, name)
		}
	}
	if err := read.Knows(t.Variables); err != nil {
		return nil, err
	}
	return unused, read.Check()
}
