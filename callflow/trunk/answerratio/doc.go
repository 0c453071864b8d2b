// Package answerratio decides whether a carrier's answer ratio has fallen below half of its own usual level.
//
// It judges samples of a fixed number of attempts, and not periods, so a quiet night proves nothing. A customer who dials wrong numbers
// lowers the ratio too, so a drop needs one of two kinds of evidence:
//
//   - Several customers are affected. Each fills at most half of a sample, so one alone neither causes a drop nor hides one.
//   - Most unanswered attempts are faults of the carrier, and no other customer gets through. This covers a carrier with one customer.
package answerratio
