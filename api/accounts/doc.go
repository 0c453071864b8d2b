// Package accounts has the operations on customers and their accounts: limits, blocks, the ledger, prices and branding.
package accounts
