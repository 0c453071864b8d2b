// Package provisioning serves the configuration files from which phones set themselves up. docs/operator/provisioning.md is its manual.
//
// A device's URL has a random secret and the name of its user (credential.go). The secret is stored nowhere. It is the key with which
// the device's password is encrypted, so a URL is valid exactly if it decrypts one. The cluster's keys would not do for that: a rotation
// discards them, and a restored database would then have passwords that nobody can read. SIP requests are checked against digest hashes,
// like those of a user.
//
// A request is answered from the replica (handler.go). Its [Settings] are escaped for the vendor's format before a template sees them
// (settings.go), so an operator's own template cannot forget that. A file has no timestamp, because phones reload a file that has changed.
//
// The same URL serves the phone book, which has the colleagues and the customer's contacts (phonebook.go).
//
// A new vendor needs a store.Vendor, an entry in formats, a template, and its name in api/v1 and api/fields.
package provisioning
