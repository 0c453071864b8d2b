// Package ratelimit limits how often each of many owners, such as SIP users, may do something.
package ratelimit
