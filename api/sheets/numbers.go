package sheets

import (
	"maps"
)

// expand returns a row for each number of a block, and otherwise the row itself. An invalid block is refused by its request.
func (p *plan) expand(l Row) (rows []Row) {
	if p.kind.columns[0].form != phoneCell || l.Cell("id") != "" || len(p.steps) > maxRows {
		return []Row{l}
	}
	block, _ := p.country.Block(l.Name())
	if block == nil {
		return []Row{l}
	}
	for _, number := range block {
		l.cells, l.firstOfBlock = maps.Clone(l.cells), block[0]
		l.cells[l.nameHeading] = number
		rows = append(rows, l)
	}
	return rows
}

// adjustNumber gives the new numbers of a block one code space, as a request for the whole block does.
func adjustNumber(_ *plan, s *step, _ object) error {
	if s.firstOfBlock != "" && !s.exists() && s.body["codeSpace"] == nil {
		s.body["codeSpace"] = s.firstOfBlock
	}
	return nil
}
