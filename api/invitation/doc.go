// Package invitation generates the invitation to a room's conferences: a text with the browser link, the dial-in numbers
// and the access code, and a calendar event (RFC 5545).
package invitation
