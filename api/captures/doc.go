// Package captures has the API's operations for SIP captures on demand. Only operators may use them, or see their audit entries.
package captures
