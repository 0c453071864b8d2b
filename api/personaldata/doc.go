// Package personaldata has the operations that export and erase personal data, and those on retention periods and legal holds.
package personaldata
