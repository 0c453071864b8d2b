// Package attendant is the application behind a customer's menus (store.GroupMenu). It plays the greeting, and transfers the caller to the
// destination of a DTMF digit.
//
// A call reaches it through a hairpin, as it reaches a queue. The destination replaces the hairpin when it answers, which leaves an
// ordinary two-party call. Until then the menu keeps the caller, who chooses again if the transfer fails.
package attendant
