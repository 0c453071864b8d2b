package sheets

import (
	"time"

	"github.com/conclave-voice/conclave/internal/isolate"
	"github.com/conclave-voice/conclave/store/spreadsheet"
)

const (
	// MaxFileSize is the limit of an imported file, in bytes. 20,000 rooms with all their settings take about 6 MB.
	MaxFileSize = 16 << 20
	// maxRows bounds an import, because all its rows are saved in one transaction.
	maxRows = 20_000
	// maxTitleRows is how many rows are searched for the headings.
	maxTitleRows = 20
)

// Parser reads an uploaded file in a child process, so that a malformed one cannot harm the node.
var Parser = isolate.Task[spreadsheet.Options, []spreadsheet.Table]{Name: "spreadsheet", Time: 20 * time.Second,
	Do: func(o spreadsheet.Options, file []byte) ([]spreadsheet.Table, error) {
		return spreadsheet.Read(file, o)
	}}

func init() { Parser.ServeIfChild() }

// ParserOptions selects a worksheet and a text encoding; both may be empty. Its limits allow for maxRows rooms with all their settings.
func ParserOptions(worksheet, encoding string) spreadsheet.Options {
	limits := spreadsheet.Limits{Rows: maxRows + maxTitleRows, Columns: 256, Cells: 1_000_000, Unpacked: 64 << 20, Text: MaxFileSize}
	return spreadsheet.Options{Sheet: worksheet, Encoding: encoding, Limits: limits}
}
