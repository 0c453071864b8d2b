package v1

// NewCalls asks to call people into a conference.
type NewCalls struct {
	Numbers []string `json:"numbers" minItems:"1" maxItems:"100" nullable:"false" example:"[\"+49 89 123456\"]"`
	Role    string   `json:"role,omitempty" enum:"moderator,speaker,listen-only" doc:"Role of the callees. Default: the room's guest role"`
}

// CalledNumber is the result for one number of NewCalls.
type CalledNumber struct {
	Number  string `json:"number"`
	CallID  string `json:"callId,omitempty" doc:"Id of the call, for its trace"`
	Problem string `json:"problem,omitempty" doc:"Why the number was not called"`
}

// NewConnection asks to connect two numbers.
type NewConnection struct {
	From string `json:"from" minLength:"1" doc:"Called first, and hears ringback while the second number rings" example:"+49 89 123456"`
	To   string `json:"to" minLength:"1" doc:"Called once the first number has answered" example:"+43 1 234567"`
}

// Connecting is the result of a NewConnection so far.
type Connecting struct {
	CallID string `json:"callId" doc:"Id of the first call, whose trace shows when the two are connected or why not"`
}
