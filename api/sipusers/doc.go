// Package sipusers has the operations on SIP users: their phones, devices, forwarding, presence, call history and voice mail,
// and push gateways.
package sipusers
