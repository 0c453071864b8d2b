// Package contract is the behaviour that every store must have, as cases that tests and operators can run, and a load that has
// nodes contend for the same accounts.
package contract
