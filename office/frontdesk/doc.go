// Package frontdesk is the office's side of emergency calls: it tells the front desk of each, and remembers whom the emergency service
// may call back. Both work at a site that is cut off, except for e-mail.
package frontdesk
