// Package tenants tests what customers pay for and can read, and how fraud is stopped. Its tests run the real program, with several
// customers, their phones and a carrier.
package tenants
