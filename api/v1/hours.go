package v1

// OpeningHours send a call on by the time of day. A destination is a user, a group, a number or a mailbox.
type OpeningHours struct {
	Zone     string   `json:"zone" example:"Europe/Berlin"`
	Times    []string `json:"times" doc:"When the office is open, such as mon-fri 09:00-17:00. Empty: always"`
	Holidays []string `json:"holidays" doc:"Such as Dec 25 (Christmas), Dec 24 12:00-24:00, last Monday of May, or 2027-08-02 to 2027-08-13"`
	Open     string   `json:"open,omitempty" doc:"Destination while the office is open"`
	Closed   string   `json:"closed,omitempty" doc:"Destination at other times, with the night key, and if another is absent or refused"`
	Holiday  string   `json:"holiday,omitempty" doc:"Destination on holidays"`
}

// OpeningHoursEdit changes what is given and leaves the rest. An empty destination removes it.
type OpeningHoursEdit struct {
	Zone     *string   `json:"zone,omitempty" maxLength:"64" doc:"IANA name; required for new opening hours" example:"Europe/Berlin"`
	Times    *[]string `json:"times,omitempty" maxItems:"50" doc:"Days and their times, such as Mon-Fri 9am-5pm. Replaces the list"`
	Holidays *[]string `json:"holidays,omitempty" maxItems:"100" doc:"Dates, ranges or rules such as Easter +1. Replaces the list"`
	Open     *string   `json:"open,omitempty" maxLength:"128"`
	Closed   *string   `json:"closed,omitempty" maxLength:"128" example:"*99bob"`
	Holiday  *string   `json:"holiday,omitempty" maxLength:"128"`
}

// HoursStatus is the present state of opening hours.
type HoursStatus struct {
	Period      string `json:"period" enum:"open,closed,holiday"`
	Night       bool   `json:"night" doc:"The night key is on"`
	Destination string `json:"destination,omitempty" doc:"Where a call goes now. Absent: it is refused"`
}

// NightKey closes opening hours until it is turned off.
type NightKey struct {
	On bool `json:"on"`
}

// Holiday is a holiday with its next dates, in the time zone of its opening hours.
type Holiday struct {
	Entry string `json:"entry" doc:"As in hours.holidays" example:"last Monday of May (Memorial Day)"`
	Name  string `json:"name,omitempty"`
	First string `json:"first" format:"date"`
	Last  string `json:"last" format:"date"`
	Times string `json:"times,omitempty" doc:"Absent for whole days" example:"12:00-24:00"`
	Past  bool   `json:"past,omitempty" doc:"It is over, and does not return"`
}

// CalendarHolidays is what a calendar file would add to opening hours.
type CalendarHolidays struct {
	Holidays []Holiday       `json:"holidays" nullable:"false" doc:"Yearly events, and the dates of the next two years"`
	Skipped  []SkippedEvents `json:"skipped" nullable:"false"`
}

// SkippedEvents are the events of a calendar file that are not used for one reason.
type SkippedEvents struct {
	Reason string   `json:"reason" enum:"past,distant,cancelled,observance,recurrence,time-zone,unreadable,duplicate,limit"`
	Count  int      `json:"count"`
	Names  []string `json:"names" nullable:"false" doc:"Up to 50 different ones"`
}
