// Package endpoint names the ways in which a test phone is connected to the cluster. The lab builds them, and chaos scenarios ask for them.
package endpoint
