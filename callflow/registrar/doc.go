// Package registrar knows where the telephones of SIP users are (RFC 3261 section 10).
//
// Each node of a site has all of the site's bindings in memory, so they outlive any node and need neither the database nor the
// Raft log. Nodes ask one another what has changed ([Table.Since], [Table.Learn]); of two versions of a binding the later one
// holds. A site that restarts as a whole knows a telephone again when that next registers.
//
// A binding is of use only with the password and account that it was made with ([Binding].Proof). So nobody has to be told when a
// user is removed.
package registrar
