package v1

// Import is the result of a spreadsheet import or its dry run.
type Import struct {
	DryRun   bool         `json:"dryRun" doc:"Nothing was changed"`
	New      int          `json:"new"`
	Changed  int          `json:"changed"`
	Same     int          `json:"same"`
	Refused  int          `json:"refused"`
	Ignored  []string     `json:"ignored" nullable:"false" doc:"Columns that were ignored"`
	Warnings []string     `json:"warnings,omitempty" doc:"Rows, worksheets and values that were not used"`
	Lines    []ImportLine `json:"lines" nullable:"false"`

	PasswordFile string `json:"passwordFile,omitempty" doc:"The generated passwords of the lines, as CSV that is safe in a spreadsheet"`
}

// The outcomes of a line.
const (
	LineNew     = "new"
	LineChanged = "changed"
	LineSame    = "same"
	LineRefused = "refused"
)

// ImportLine is the result for one line of a spreadsheet.
type ImportLine struct {
	Line    int           `json:"line"`
	Name    string        `json:"name"`
	Outcome string        `json:"outcome" enum:"new,changed,same,refused"`
	Why     string        `json:"why,omitempty" doc:"Why the line was rejected"`
	Fields  []FieldChange `json:"fields,omitempty"`

	Password string `json:"password,omitempty" doc:"Generated for a new SIP user. Shown only once, and never in a dry run"`
}
