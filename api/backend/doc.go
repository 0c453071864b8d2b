// Package backend declares the services that the API needs from its node ([Config]), and maps their errors to HTTP statuses.
//
// [Database] makes requests fail fast in an outage. [RemoteCommands] checks the token of a command that another node has passed on.
package backend
