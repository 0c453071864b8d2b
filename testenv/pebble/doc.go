// Package pebble runs Pebble, the ACME CA for tests, so that no test contacts a public one.
package pebble
