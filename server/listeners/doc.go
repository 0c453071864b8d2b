// Package listeners has a node's HTTP servers: for the API and the pages, for health and metrics, and for profiles.
package listeners
