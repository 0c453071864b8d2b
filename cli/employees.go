package cli

import (
	"cmp"
	"net/http"

	"github.com/spf13/cobra"

	"github.com/conclave-voice/conclave/api/client"
	"github.com/conclave-voice/conclave/api/fields"
	"github.com/conclave-voice/conclave/api/v1"
)

func employeesCommand() *cobra.Command {
	return group("employees", "Manage a customer's people together with their SIP users",
		"An employee is a person who signs in, a SIP user, or both. EMPLOYEE is an e-mail address, an extension or a username.",
		func(c *connection) []*cobra.Command {
			remove := &cobra.Command{Use: "remove CUSTOMER EMPLOYEE", Short: "Remove an employee's sign-in, SIP user, devices and mailbox",
				Args: cobra.ExactArgs(2),
				RunE: c.run(func(t task) error {
					return t.sendAndReport(http.MethodDelete, client.Path("customers", t.args[0], "employees", t.args[1]), nil, "removed %s", t.args[1])
				})}
			return []*cobra.Command{listEmployees(c), addEmployee(c), editEmployee(c), remove}
		})
}

func listEmployees(c *connection) *cobra.Command {
	return &cobra.Command{Use: "list CUSTOMER", Short: "List a customer's employees", Args: cobra.ExactArgs(1),
		RunE: c.run(func(t task) error {
			list := client.List[v1.Employee](t, t.node, client.Path("customers", t.args[0], "employees"), longPages())
			return table(t.printer, list, "NAME EXTENSION USERNAME EMAIL ROLE PHONES", func(e v1.Employee) []any {
				p, u := cmp.Or(e.Person, &v1.Person{}), cmp.Or(e.SIPUser, &v1.SIPUser{})
				return []any{e.Name, u.Extension, u.Username, p.Email, p.Role, len(u.Phones)}
			})
		})}
}

// employeeFields are not in package fields, whose tables are those of stored resources.
var employeeFields = fields.Table{Fields: []fields.Field{
	{Path: "name", Kind: fields.Text, Flag: "name", EditUsage: "display name"},
	{Path: "email", Kind: fields.Text, Flag: "email", Usage: "`ADDRESS` to sign in with"},
	{Path: "role", Kind: fields.Enum, Flag: "role", Usage: "member, receptionist, customer or readonly"},
	{Path: "extension", Kind: fields.Text, Flag: "extension", Usage: "`DIGITS` that colleagues dial"},
	{Path: "account", Kind: fields.Reference, Flag: "account", Usage: "`ACCOUNT` that pays, if the customer has several"},
}}

func addEmployee(c *connection) *cobra.Command {
	var in v1.NewEmployee
	return addFlags(&cobra.Command{Use: "add CUSTOMER NAME", Short: "Add an employee, by default a member with the next free extension",
		Long:    "With --email, invite the employee afterwards: conclave people invite EMAIL. Without it, the SIP password is printed, once.",
		Example: `  conclave employees add Acme "Ann Lee" --email ann@example.com`, Args: cobra.ExactArgs(2),
		RunE: c.run(func(t task) error {
			in.Name = t.args[1]
			return sendAndPrint[v1.Employee](t, http.MethodPost, client.Path("customers", t.args[0], "employees"), in)
		})}, employeeFields, &in)
}

func editEmployee(c *connection) *cobra.Command {
	var in v1.EmployeeEdit
	return editFlags(&cobra.Command{Use: "edit CUSTOMER EMPLOYEE", Short: "Change an employee", Args: cobra.ExactArgs(2),
		RunE: c.run(func(t task) error {
			return sendAndPrint[v1.Employee](t, http.MethodPatch, client.Path("customers", t.args[0], "employees", t.args[1]), in)
		})}, employeeFields, &in)
}
