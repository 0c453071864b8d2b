// Package storage is a node's database, with the parts that let calls continue without it: the circuit breaker, the local replica, the
// journal and the offline credit. If the database is unavailable at startup, the node starts from the replica of its last run.
//
//	system.go      opens the parts, and lists their components; settings.go configures them
//	admission.go   decides when calls are admitted without asking the database
//	releases.go    finds the nodes of older releases in the database
//	upkeep.go      migrations, the journal's limit and the audit trail's retention
//	views.go       the store as billing and the API see it
//	erasure.go     export and erasure of personal data
//	status.go      problems and metrics
package storage
