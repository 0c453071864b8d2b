package v1

// RateImport is what the import of a price list changes, or would change.
type RateImport struct {
	Digest    string      `json:"digest" doc:"Identifies these changes; see the parameter expect"`
	New       RateChanges `json:"new" doc:"Prefixes that had no price"`
	Changed   RateChanges `json:"changed" doc:"Other prices or terms, the largest change first"`
	Blocked   RateChanges `json:"blocked"`
	Removed   RateChanges `json:"removed"`
	Unblocked RateChanges `json:"unblocked" doc:"Those of new that were blocked"`
	Free      RateChanges `json:"free" doc:"Those of new and changed that cost nothing"`
	Unchanged int         `json:"unchanged"`
	Rounded   int         `json:"rounded" doc:"Prices that were rounded to six decimals"`

	Refused  RefusedRows       `json:"refused"`
	Columns  map[string]string `json:"columns" doc:"The column that each field was read from"`
	Warnings []string          `json:"warnings" nullable:"false"`
}

// RateChanges are the changes of one kind.
type RateChanges struct {
	Count int          `json:"count"`
	Items []RateChange `json:"items" nullable:"false" doc:"At most 100 of them"`
}

// RateChange is a rate that an import sets.
type RateChange struct {
	Row int   `json:"row,omitempty" doc:"Absent if the list leaves the prefix out"`
	Old *Rate `json:"old,omitempty" doc:"The rate that would apply without the import"`
	New Rate  `json:"new"`
}

// RefusedRows are the rows of a price list that cannot be read.
type RefusedRows struct {
	Count int          `json:"count"`
	Items []RefusedRow `json:"items" nullable:"false" doc:"The first 100"`
}

// RefusedRow is one of them.
type RefusedRow struct {
	Row   int    `json:"row"`
	Value string `json:"value"`
	Why   string `json:"why"`
}
