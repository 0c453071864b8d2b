package sheets

import (
	"fmt"
	"regexp"
	"slices"
	"strings"

	"github.com/conclave-voice/conclave/api/internal/problem"
	"github.com/conclave-voice/conclave/store/spreadsheet"
)

// spareHeadings are Outlook's further numbers, the most useful first.
var spareHeadings = []string{"primaryphone", "businessphone2", "companymainphone", "homephone", "homephone2", "otherphone",
	"telefonprivat"}

// Google Contacts numbers its columns in any order, and says in a label beside each what kind of number it holds.
const (
	maxLabelled     = 10
	numberSeparator = ":::" // between the numbers that have the same label
)

var (
	mobileLabel  = regexp.MustCompile(`(?i)mobil|cell|handy|móvil`)
	noVoiceLabel = regexp.MustCompile(`(?i)fax|pager`)
)

// spareNumber is a column of an address book that supplies the number or the mobile of a contact whose own column is empty.
type spareNumber struct {
	value, label int // label is -1 if there is none
}

// findSpareNumbers returns those of a heading row, without the columns that are taken.
func findSpareNumbers(head spreadsheet.Row, taken []int) (spares []spareNumber) {
	var headings []string
	for at := range head.Cells {
		headings = append(headings, compact(problem.Excerpt(head.Cell(at))))
	}
	for _, heading := range spareHeadings {
		spares = append(spares, spareNumber{slices.Index(headings, heading), -1})
	}
	for n := 1; n <= maxLabelled; n++ {
		find := func(part string) int { return slices.Index(headings, fmt.Sprint("phone", n, part)) }
		spares = append(spares, spareNumber{find("value"), max(find("label"), find("type"))})
	}
	return slices.DeleteFunc(spares, func(s spareNumber) bool { return s.value < 0 || slices.Contains(taken, s.value) })
}

// addSpareNumbers fills a contact's empty number and mobile.
func (p *plan) addSpareNumbers(cells map[string]string, row spreadsheet.Row) {
	for _, spare := range p.spares {
		label := row.Cell(spare.label)
		if noVoiceLabel.MatchString(label) {
			continue
		}
		unlabelled := spare.label >= 0 && label == ""
		for number := range strings.SplitSeq(spreadsheet.Unescape(row.Cell(spare.value)), numberSeparator) {
			heading := "number"
			if mobileLabel.MatchString(label) || unlabelled && cells[heading] != "" {
				heading = "mobile"
			}
			switch number = strings.TrimSpace(number); {
			case number == "", number == cells["number"], number == cells["mobile"]:
			case cells[heading] == "":
				cells[heading] = number
			default:
				p.remarks.add("a contact has one number and one mobile number, so further ones are not read", row.Number)
			}
		}
	}
}
