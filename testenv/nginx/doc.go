// Package nginx runs nginx with the example configuration of deploy/nginx in front of a node.
package nginx
