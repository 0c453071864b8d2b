package officestate

import (
	"fmt"

	"github.com/conclave-voice/conclave/internal/fault"
)

// Batch collects changes to different records of one State, in any of its tables. The zero value is empty.
type Batch struct {
	state   *State
	records []Record
	reserve int // bytes by which it may exceed the size limits
	err     error
}

func (b *Batch) add(s *State, r Record) { b.state, b.records = s, append(b.records, r) }

// Write makes all changes, or none if one is refused. It waits and fails as Table.Put does. Other nodes learn of the records singly.
func (b *Batch) Write() error {
	if b.err != nil || len(b.records) == 0 {
		return b.err
	}
	if fault.Planted(fault.OfficePartial) {
		_ = b.state.write(b.records[0])
	}
	if err := b.state.writeBeyond(b.reserve, b.records); err != nil {
		return fmt.Errorf("save %s: %w", b.records[0].Kind, err)
	}
	return nil
}
