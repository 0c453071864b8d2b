// Package siteloss decides when a standby site takes a site's calls over, and when that site must expect it. It does no I/O.
//
//	last answered poll        lapse                 takeover
//	-------+--------------------+----------------------+---------------------->
//	       | nothing is taken   | the site fences its  | the standby site tries
//	       |                    | calls                | each call
//
// [Contact] is the protected site's side of that timeline, and [Detector] the standby site's. [Timing] keeps the two apart.
// If the fences have held, [FenceWatch] finds out whether the site dies afterwards.
package siteloss
