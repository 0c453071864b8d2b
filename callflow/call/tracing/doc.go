// Package tracing exports calls to OpenTelemetry, by OTLP over HTTP. Each call is one trace across all nodes that handle it.
//
//	call                                      from the INVITE to the end, at the ingress
//	├── setup                                 until it is answered or rejected
//	├── dialogue                              the IVR: access code and name
//	├── conference ── move ── conference      the stay, and the gap of a failover
//	├── farewell                              the last announcement before the BYE
//	└── focus                                 the same stay, as the focus saw it
//
// The trace id is the call id of the API, logs and records, without dashes. So every node derives the id and the sampling
// decision by itself. After a failover, the next node continues the call's trace.
//
// The steps of the call are events of these spans. The database has the same steps, and never loses one. Spans that the
// collector does not accept are dropped and counted, and calls never wait for them. Neither has access codes or passwords.
package tracing
