package officestate

import "context"

// Records returns those of one table, whatever their type.
func (s *State) Records(kind string) []Record { return s.list(kind, "", "") }

// Delete deletes records that Records has returned, unless they have been replaced.
func (s *State) Delete(records []Record) error {
	var deletions []Record
	for _, r := range records {
		if current, found := s.get(r.OfficeKey); found && current.Version == r.Version {
			r.Value = ""
			deletions = append(deletions, r)
		}
	}
	return s.write(deletions...)
}

// Reconcile compares all records with the database now, as is otherwise done every hour. The state must have a database.
func (s *State) Reconcile(ctx context.Context) error { return s.database.reconcile(ctx) }
