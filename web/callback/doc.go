// Package callback is the web callback page, which each node serves at /callback. A user enters a telephone number and its PIN,
// is called, and is then connected to a second number.
//
// The page needs no token. It calls only phones that an account has enabled for callback and given a PIN. Wrong PINs are
// counted across all nodes and lead to a lockout, like wrong passwords (package screening).
package callback
