// Package apitest tests the whole API, and the portal on top of it, over HTTP and with a real store. It has only tests. Many of them
// read the OpenAPI document and try every operation, including a new one, with each role and as another customer.
package apitest
