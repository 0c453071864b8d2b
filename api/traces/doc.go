// Package traces serves the records of calls, with their traces and SIP ladders, and hides the details that a reader may not see.
package traces
