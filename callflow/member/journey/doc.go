// Package journey is the state machine of joining a conference: it decides which conference a caller enters, when to retry,
// and when to give up. It is pure: the time and results go in, and the next step comes out.
//
//	Next ──► Locate ──► Enter ──► the caller is in
//	            │  ▲      │
//	            ▼  │      ▼
//	      Ask, Around    Wait, and Next again; or Refuse
//
// The room may still be assigned to a node that the caller has just lost, because the site has not detected the failure
// yet, or because the node is up and only its RTP is lost. The caller returns only if that node answers an RPC (Ask), and
// only a few times in a row. After that it joins a conference at another node (Around).
package journey
