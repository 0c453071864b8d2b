// Package e2e tests the real conclave executable with real SIP phones. It has only tests.
package e2e
