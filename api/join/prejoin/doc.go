// Package prejoin tells the meeting page (package join) about a room before it calls: name, start time and dial-in numbers.
//
// A request needs what a call needs: a call rule that admits browsers, and a valid link or access code. Wrong codes count towards
// the same lockout as those in an INVITE.
package prejoin
