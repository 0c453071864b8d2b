// Package setup computes the first-run checklist from the database's contents and the node's settings. The API and conclave doctor
// both use it, so they agree.
//
// Open steps are not alarms: an installation without a trunk or browsers may be exactly as its operator wants it.
package setup
