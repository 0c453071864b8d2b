// Package lookup finds the objects that a request names by id or name, within the caller's scope, and adds their names to a response.
package lookup
