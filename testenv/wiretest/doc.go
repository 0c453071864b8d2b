// Package wiretest freezes the formats that other nodes or later releases read, in golden files.
//
//   - [Check] checks all fields of a set of JSON types. It also reports new keys; CONCLAVE_UPDATE_GOLDEN=1 rewrites its file.
//   - [Frozen] checks one JSON value in both directions. It allows new keys, and never rewrites its file.
//   - [FrozenBytes] checks a binary message, and [Recorded] keeps one that differs each time, such as a ciphertext.
//   - [Sources] lets a test find the formats in the source code, so that a new one cannot be forgotten.
//
// Check and Frozen require a JSON tag with a name on every field, so that renaming a field does not change its key.
package wiretest
