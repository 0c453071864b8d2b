package v1

// Setup is the first-run checklist.
type Setup struct {
	Complete bool        `json:"complete" doc:"Every step is done or skipped"`
	Steps    []SetupStep `json:"steps" nullable:"false"`
}

// SetupStep is one thing that a new installation needs. Its state is computed for each request.
type SetupStep struct {
	ID       string `json:"id" enum:"trunk,call-rule,number,tariff,customer,room,test-call,browsers,phones,caller-id,emergency,locations,callback-numbers,protection"`
	Title    string `json:"title" example:"Trunk"`
	State    string `json:"state" enum:"open,done,skipped"`
	Optional bool   `json:"optional" doc:"The step can be skipped"`
	Missing  string `json:"missing,omitempty" example:"route" doc:"Machine-readable code of what is missing. Absent if the step is done"`
	Problem  string `json:"problem,omitempty" doc:"What does not work yet"`
	Do       string `json:"do,omitempty" doc:"The next action"`
	Command  string `json:"command,omitempty" doc:"An example command for it. Absent if it takes a change of the node's settings"`
}

// The states of a SetupStep.
const (
	StepOpen    = "open"
	StepDone    = "done"
	StepSkipped = "skipped"
)

// SetupEdit skips an optional step, or takes that back.
type SetupEdit struct {
	Step    string `json:"step" maxLength:"32" example:"trunk" doc:"Id of an optional step"`
	Skipped bool   `json:"skipped"`
}

// Warning is a setting that refers to something that does not exist.
type Warning struct {
	Kind     string `json:"kind" example:"number" doc:"The kind of object that has the setting"`
	Name     string `json:"name" example:"4989123456" doc:"The name of that object"`
	Customer string `json:"customer,omitempty" doc:"The name of its customer"`
	Problem  string `json:"problem" doc:"What is missing, and the fix"`
}
