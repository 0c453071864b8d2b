package rateimport

import (
	"time"

	"github.com/conclave-voice/conclave/api/v1"
	"github.com/conclave-voice/conclave/billing/pricelist"
	"github.com/conclave-voice/conclave/internal/isolate"
	"github.com/conclave-voice/conclave/store/spreadsheet"
)

// MaxFileSize is the size of an uploaded list in bytes.
const MaxFileSize = 32 << 20

// maxNoteRows is how many titles, headings and notes a list of the largest size may have.
const maxNoteRows = 1000

// Upload says how to read an uploaded list.
type Upload struct {
	Options  Options
	Currency string // of the tariff
}

// Parser reads an uploaded list in a child process, so that a malformed one cannot harm the node.
var Parser = isolate.Task[Upload, *pricelist.List]{Name: "pricelist", Time: time.Minute, Do: Upload.read}

func init() { Parser.ServeIfChild() }

func (u Upload) read(file []byte) (*pricelist.List, error) {
	o, err := u.Options.ReadOptions(u.Currency)
	if err != nil {
		return nil, err
	}
	o.MaxPrices = v1.MaxBatchRates
	o.Limits = spreadsheet.Limits{Rows: v1.MaxBatchRates + maxNoteRows, Columns: 256, Cells: 4_000_000, Unpacked: 256 << 20, Text: 64 << 20}
	return pricelist.Read(file, o)
}
