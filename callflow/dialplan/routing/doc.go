// Package routing is least-cost routing: it orders the carriers for an outbound call, and decides when to fail over to the
// next one. It is pure: routes, prices, the time and random numbers go in.
//
// The routes that match the number and the time are ordered by:
//
//  1. the longest prefix
//  2. the lowest priority number
//  3. the lowest price per minute; an unknown price comes last
//  4. a random choice by weight
//
// Each carrier is tried once. The call fails over only if the carrier is at fault, and never if the callee is busy,
// declines or is unreachable ([MayTryNext]).
//
// The package also decides which 3xx redirects of a phone are followed ([Redirects]).
package routing
