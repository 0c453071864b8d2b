// Package usage serves usage records (xDRs), their exports, and the reports that sum them: statements, revenue and counts.
package usage
