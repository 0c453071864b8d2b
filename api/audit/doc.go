// Package audit serves the audit trail, and decides which fields of each stored object it records. Package rest writes the entries.
package audit
