// Package hooks has the scripts for the setting service-hook that the Debian package ships, and their tests.
package hooks
