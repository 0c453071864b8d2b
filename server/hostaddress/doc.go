// Package hostaddress finds the addresses of a machine that has a domain name: its own, and the public one of a 1:1 NAT in front of it.
// It uses the name's DNS records and the routing table, and asks no other service.
package hostaddress
