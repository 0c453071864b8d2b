// Package generated keeps the manual's generated pages current. A test that imports it has the flag -update, which writes them.
package generated
