// Package tenants tests what customers pay for and can read, and how fraud is stopped. Its tests run the real program, with several
// customers, their phones and a carrier. testdata/two-party has what programs see of each kind of two-party call.
package tenants
