package v1

import "time"

// Group is a ring group, a queue, opening hours or a menu of a customer.
type Group struct {
	ID             string    `json:"id"`
	CustomerID     string    `json:"customerId"`
	CustomerName   string    `json:"customerName,omitempty"`
	AccountID      string    `json:"accountId" doc:"Pays as for calls to a SIP user, and for the calls that the group sends on"`
	AccountName    string    `json:"accountName,omitempty"`
	Name           string    `json:"name" example:"sales"`
	Extension      string    `json:"extension,omitempty" example:"200"`
	Kind           string    `json:"kind" enum:"ring,queue,hours,menu"`
	Strategy       string    `json:"strategy" enum:"all,order,longest-idle"`
	Members        []string  `json:"members" doc:"User names, in the order in which they ring"`
	RingSeconds    int       `json:"ringSeconds,omitempty" doc:"How long the members ring, together or each. Absent: the office's ring time"`
	Fallback       string    `json:"fallback,omitempty" doc:"Destination of a call that no member takes, or without a choice in a menu"`
	MaxWaitSeconds int       `json:"maxWaitSeconds,omitempty" doc:"Of a queue: how long a caller waits at most"`
	MaxWaiting     int       `json:"maxWaiting,omitempty" doc:"Of a queue: how many callers may wait"`
	WrapUpSeconds  int       `json:"wrapUpSeconds,omitempty" doc:"Of a queue: how long an agent gets no call after one has ended"`
	CreatedAt      time.Time `json:"createdAt"`

	RecordCalls      bool `json:"recordCalls,omitempty" doc:"Of a queue: its calls are recorded, if the customer may record calls"`
	AnnouncePosition bool `json:"announcePosition,omitempty" doc:"Of a queue: callers hear their position"`
	Callback         bool `json:"callback,omitempty" doc:"Of a queue: a caller may press 1 to keep its place and be called back"`

	FallbackWithoutAgents bool `json:"fallbackWithoutAgents,omitempty" doc:"Of a queue: callers do not wait while no agent is there"`

	Hours *OpeningHours `json:"hours,omitempty"`
	Menu  *Menu         `json:"menu,omitempty"`
	Now   *HoursStatus  `json:"now,omitempty" doc:"Of opening hours, and only in a list"`

	Warnings []string `json:"warnings,omitempty" doc:"Input that may have been meant otherwise. Returned only when it is saved"`
}

// GroupSettings are the optional settings of a group. Those that are absent keep their values or defaults.
type GroupSettings struct {
	Extension      *string   `json:"extension,omitempty" maxLength:"64" doc:"Up to six digits, unique within the customer; empty removes it"`
	Kind           *string   `json:"kind,omitempty" enum:"ring,queue,hours,menu" doc:"Default: ring. Only ring and queue can be exchanged"`
	Strategy       *string   `json:"strategy,omitempty" enum:"all,order,longest-idle" doc:"Default: all, and longest-idle for a queue"`
	Members        *[]string `json:"members,omitempty" maxItems:"200" doc:"Names or extensions of SIP users, in order. Replaces the list"`
	RingSeconds    *int      `json:"ringSeconds,omitempty" minimum:"0" maximum:"45" doc:"0: the office's ring time"`
	Fallback       *string   `json:"fallback,omitempty" maxLength:"128" doc:"A user, a group, a number or a mailbox; empty: none" example:"*99bob"`
	MaxWaitSeconds *int      `json:"maxWaitSeconds,omitempty" minimum:"0" maximum:"7200" doc:"Only for a queue. 0: the default, 600"`
	MaxWaiting     *int      `json:"maxWaiting,omitempty" minimum:"0" maximum:"1000" doc:"Only for a queue. 0: the default, 100"`
	WrapUpSeconds  *int      `json:"wrapUpSeconds,omitempty" minimum:"0" maximum:"600" doc:"Only for a queue"`

	RecordCalls      *bool `json:"recordCalls,omitempty" doc:"Only for a queue. Default: false"`
	AnnouncePosition *bool `json:"announcePosition,omitempty" doc:"Only for a queue. Default: false"`
	Callback         *bool `json:"callback,omitempty" doc:"Only for a queue. The group's account pays for the calls back. Default: false"`

	FallbackWithoutAgents *bool `json:"fallbackWithoutAgents,omitempty" doc:"Only for a queue. Default: false"`

	Hours *OpeningHoursEdit `json:"hours,omitempty" doc:"Only for the kind hours"`
	Menu  *MenuEdit         `json:"menu,omitempty" doc:"Only for the kind menu"`
}

// NewGroup asks to add a group.
type NewGroup struct {
	Name    string `json:"name" maxLength:"64" doc:"Unique within the customer; it can be dialled" example:"sales"`
	Account string `json:"account" maxLength:"255" doc:"Id or name of the account that pays"`
	GroupSettings
}

// GroupEdit changes what is given and leaves the rest.
type GroupEdit struct {
	Name    *string `json:"name,omitempty" maxLength:"64"`
	Account *string `json:"account,omitempty" maxLength:"255" doc:"Id or name of another account of the same customer"`
	GroupSettings
}

// GroupStatus is the present state of a group.
type GroupStatus struct {
	Members []GroupMember   `json:"members" doc:"In the group's order, without users that have been removed or renamed"`
	Waiting []WaitingCaller `json:"waiting" doc:"The callers of a queue, the oldest first"`
	Hours   *HoursStatus    `json:"hours,omitempty"`

	Holidays []Holiday `json:"holidays,omitempty" doc:"Of opening hours, the next one first"`
}

// GroupMember is the state of a SIP user in a group.
type GroupMember struct {
	Username string `json:"username"`
	LoggedIn bool   `json:"loggedIn" doc:"Always true in a ring group"`
	Status   string `json:"status" enum:"logged-out,do-not-disturb,busy,wrap-up,idle" doc:"It does not say whether a phone is registered"`
	Offline  bool   `json:"offline,omitempty" doc:"The user's presence is offline: usually no phone is registered"`

	Name      string `json:"name,omitempty" doc:"The user's display name"`
	Extension string `json:"extension,omitempty"`
}

// WaitingCaller is a call in a queue.
type WaitingCaller struct {
	CallID   string    `json:"callId"`
	Number   string    `json:"number,omitempty" doc:"Absent if it is withheld"`
	Name     string    `json:"name,omitempty"`
	Since    time.Time `json:"since"`
	Ringing  bool      `json:"ringing" doc:"Agents are being called for it"`
	Callback bool      `json:"callback,omitempty" doc:"It has hung up, and is to be called back. callId is then that of no call"`
}

// AgentLogin logs a member of a queue in or out.
type AgentLogin struct {
	LoggedIn bool `json:"loggedIn"`
}
