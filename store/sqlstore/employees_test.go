package sqlstore

import (
	"strings"
	"testing"

	"github.com/conclave-voice/conclave/store"
)

// The last release reads the columns name and role, and makes a session of them.
func TestTheLastReleaseCannotSignInAnEmployee(t *testing.T) {
	t.Parallel()
	s, title := openMigrated(t, onSQLite.Copy(t)), titleOf(store.Person{Name: "Mia", Role: store.TokenMember})
	customer := store.Customer{ID: store.NewCustomerID(), Name: "Acme"}
	session := store.APIToken{ID: store.NewTokenID(), Hash: strings.Repeat("0", 64), Name: title.name, Role: title.role, CustomerID: customer.ID}
	if err := session.Validate(); err == nil || !strings.Contains(err.Error(), "token name") {
		t.Errorf("its session: %v", err)
	}
	exec := func(query string, args ...any) error {
		return s.transact(t.Context(), "test", func(q tx) error {
			_, err := q.ExecContext(t.Context(), query, args...)
			return err
		})
	}
	if err := s.CreateCustomer(t.Context(), customer); err != nil {
		t.Fatal(err)
	}
	if err := exec(`INSERT INTO person (id, email, password, created_at, customer_id, name, role, employee_role)
		VALUES ('mia', 'mia@example.com', '', 0, $1, $2, $3, $4)`, customer.ID, title.name, title.role, title.employeeRole); err != nil {
		t.Fatal(err)
	}
	if exec("UPDATE person SET name = 'Mia'") == nil {
		t.Error("an edit by the last release has made the member a reader")
	}
}
