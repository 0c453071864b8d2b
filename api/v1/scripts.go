package v1

// ExampleScript is a ready-made script for an application.
type ExampleScript struct {
	Name        string `json:"name" example:"attendant"`
	Description string `json:"description"`
	Script      string `json:"script"`
}

// CheckScript asks whether an application could be saved with a script.
type CheckScript struct {
	Script    string            `json:"script"`
	Variables map[string]string `json:"variables,omitempty" doc:"The application's variables"`
	HasURL    bool              `json:"hasUrl,omitempty" doc:"With a URL, it may have variables that the script lacks"`
}

// ScriptReport is the result of a check.
type ScriptReport struct {
	Errors   []ScriptProblem `json:"errors" nullable:"false" doc:"The first ones, sorted by line. A script with errors cannot be saved"`
	Warnings []ScriptProblem `json:"warnings" nullable:"false" doc:"What would fail in a call on this node"`
}

// ScriptProblem is an error or a warning.
type ScriptProblem struct {
	Line    int    `json:"line,omitempty" doc:"From 1. Absent if it concerns no single line"`
	Message string `json:"message"`
}
