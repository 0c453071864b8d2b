// Package quota shares a node's limited resources between customers, so that one customer cannot use up what the others
// need.
//
// A [Pool] counts things that are held, such as connections or bytes, and refuses at once. [Turns] is for work that can
// wait: it runs a few jobs at a time and serves the customers in rotation. It can also bound each customer's CPU time.
// Priorities would not do for that: Go's runtime wakes the audio threads through its other threads, so audio is late
// whenever those saturate the CPUs.
//
// A [RateLimiter] limits how often each of many owners, such as SIP users, may do something.
package quota
