// Package frontdoor stands for the DNS name or the TCP load balancer of a site.
package frontdoor
