package v1

import "time"

// LoggedCall is a whole call, however many legs it has had.
type LoggedCall struct {
	ID          string      `json:"id" doc:"The id of the customer's first leg"`
	RootID      string      `json:"rootId" doc:"The id by which its recordings are listed"`
	StartedAt   time.Time   `json:"startedAt"`
	Direction   string      `json:"direction" enum:"incoming,outgoing,internal"`
	Outcome     string      `json:"outcome" enum:"answered,missed,abandoned,voice-mail,callback,blocked,unanswered,busy,failed,in-progress" doc:"abandoned: the caller hung up in a queue or a menu. callback: it asked a queue to call back. unanswered, busy and failed are for calls that nobody of the customer has missed"`
	From        CallParty   `json:"from"`
	To          CallParty   `json:"to" doc:"The first destination"`
	Dialled     string      `json:"dialled,omitempty" doc:"The customer's number that an incoming call has come to"`
	Via         []CallParty `json:"via,omitempty" doc:"The further groups, users and numbers that were tried, in order"`
	AnsweredBy  []CallParty `json:"answeredBy,omitempty" doc:"Several if the call was transferred. Menus, queues and mailboxes do not count"`
	WaitSeconds int64       `json:"waitSeconds" doc:"Until the answer, the mailbox or the end"`
	TalkSeconds int64       `json:"talkSeconds" doc:"From the answer to the end"`
}

// CallParty is a caller or a destination in the call log. Users and groups have their present names.
type CallParty struct {
	Kind   string `json:"kind" enum:"number,withheld,user,group,conference,application"`
	ID     string `json:"id,omitempty" doc:"A user's username, or a group's id. Absent if it has been removed"`
	Name   string `json:"name,omitempty"`
	Number string `json:"number,omitempty" doc:"A telephone number, a SIP address or an extension"`
}

// CallReport sums the call log of a period.
type CallReport struct {
	From      time.Time     `json:"from"`
	To        time.Time     `json:"to"`
	Truncated bool          `json:"truncated,omitempty" doc:"The period has too many calls for one request, so from is later than requested. Request the rest separately"`
	Total     CallCounts    `json:"total"`
	Hours     []CallCounts  `json:"hours" doc:"By the hour of the day in which the calls began, from 0 to 23"`
	Queues    []QueueReport `json:"queues" doc:"Those that have had calls, by name"`
}

// CallCounts has the numbers of calls.
type CallCounts struct {
	Calls    int `json:"calls"`
	Outgoing int `json:"outgoing"`
	Answered int `json:"answered" doc:"Of the incoming and internal calls"`
	Missed   int `json:"missed" doc:"Likewise. It includes abandoned calls and voice mail"`
}

// QueueReport sums the callers who have left a queue.
type QueueReport struct {
	Queue CallParty     `json:"queue"`
	Total QueueCounts   `json:"total"`
	Hours []QueueCounts `json:"hours" doc:"By the hour of the day in which they entered, from 0 to 23"`
}

// QueueCounts has the numbers of a queue's callers, and their waits.
type QueueCounts struct {
	Calls              int   `json:"calls"`
	Answered           int   `json:"answered"`
	Abandoned          int   `json:"abandoned"`
	Callbacks          int   `json:"callbacks"`
	Overflowed         int   `json:"overflowed" doc:"Sent to the fallback, or refused"`
	Waited             int   `json:"waited" doc:"The calls that the queue has not refused"`
	WaitSeconds        int64 `json:"waitSeconds" doc:"The sum of their waits"`
	LongestWaitSeconds int64 `json:"longestWaitSeconds"`
}
