// Package alarms derives the cluster's alarms from the status of its nodes, and lets operators acknowledge those of the database.
package alarms
