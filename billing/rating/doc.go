// Package rating calculates what a call or a stay costs, and how long given funds last. It is pure and exact: no clock,
// no floating point.
//
// The rules, with examples in docs/operator/billing.md:
//
//  1. Whole seconds count; a fraction is not charged. A call that ends within the grace time, its last second included,
//     costs nothing.
//  2. Otherwise time is billed in intervals: the first when it begins, then each next one when it begins. An interval
//     costs the price per minute of the moment in which it begins. That is the price of the first period that contains
//     the moment, or else the general one.
//  3. The first free seconds of the billed time cost nothing. The connect fee is added once, whether or not the time is
//     free.
//  4. The exact sum is rounded once, half away from zero, to four decimals. Then the minimum and maximum charges apply.
//     A call that outlasts the grace time pays the minimum charge even if its time is free.
//
// Periods follow the wall clock in the price's time zone. If clocks are set forward past the beginning of a period, the
// period begins right after the gap. If clocks are set back, the hour that they show twice belongs to its period both
// times.
//
// The same function calculates the charge and the maximum duration, so reservation and charge agree: see [MaxEnd], for
// one call or several that end together, such as the two legs of a callback.
package rating
