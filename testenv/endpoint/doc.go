// Package endpoint names the ways in which a test phone reaches the cluster. The lab builds them, and chaos scenarios ask for them.
package endpoint
