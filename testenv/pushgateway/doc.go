// Package pushgateway is a mock of the server that wakes a mobile app. It verifies signatures by Standard Webhooks.
package pushgateway
