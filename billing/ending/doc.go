// Package ending decides where the billed time of a stay ends, and whether the stay is charged at all. It is pure: [Evidence] goes in,
// and a [Verdict] comes out. Prices, including free numbers and grace times, are left to package rating.
//
// Nobody pays for more than the time from answer to hang-up, nor for a long outage of ours. A node often learns late that a call is
// over: the endpoint falls silent, the node stalls, or the other party is lost. The stay then ends at the earliest time from which the
// caller is not known to have been served. An interruption that the call has survived does not move the end. From [MinGap] on it is
// taken out of the duration, as a store.Gap; callflow/call/gaps.go collects those.
//
// A call that a peer places after a REFER has no known end, and costs a flat minute. All other records come from [Decide], on three paths:
//
//	its own node ends it              billing.Stay.End or Disown; callflow/call/settle.go gathers the evidence of the call's parts
//	a failover does not reach it      billing.Service.SettleLost, from the checkpoint
//	nobody has tried a failover       billing.ProvisionalRecord, from the database or from the mirror's copy
//
// These only report evidence. Package billing turns the verdict into a usage record, and the call's trace names its [Rule].
// docs/operator/billing.md has a table of the rules.
package ending
