package v1

// RetentionPeriods are in days. In a request, a period that is left out stays as it is.
type RetentionPeriods struct {
	Traces       *int `json:"traceDays,omitempty" minimum:"-1" maximum:"36500" doc:"Calls and their traces. 0: the default; -1: for ever"`
	Histories    *int `json:"historyDays,omitempty" minimum:"-1" maximum:"36500" doc:"Past conferences. 0: the default; -1: for ever"`
	UsageRecords *int `json:"usageRecordDays,omitempty" minimum:"-1" maximum:"36500" doc:"Until anonymized. 0: the default; -1: for ever"`
	VoiceMail    *int `json:"voiceMailDays,omitempty" minimum:"-1" maximum:"36500" doc:"Messages. 0: the default; -1: for ever"`

	Unauthorized    *int `json:"unauthorizedDays,omitempty" minimum:"0" maximum:"36500" doc:"Not for a customer. 0: the default"`
	MaxUnauthorized *int `json:"maxUnauthorized,omitempty" minimum:"0" maximum:"1000000" doc:"A count. Not for a customer. 0: the default"`

	// Protection is how long the erasures of customers and resellers defer usage records and traces. Only the defaults can set it.
	Protection *int `json:"protectionDays,omitempty" minimum:"0" maximum:"36500" doc:"Until customers can erase call records. 0: at once"`
}

// Retention has the periods that are set for a customer, or the operator's defaults.
type Retention struct {
	CustomerID   string `json:"customerId,omitempty" doc:"Absent for the operator's defaults"`
	CustomerName string `json:"customerName,omitempty"`
	RetentionPeriods
	Effective RetentionPeriods `json:"effective" doc:"The periods that apply, with the defaults filled in"`
}
