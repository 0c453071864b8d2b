// Package speeddial holds the destinations that a SIP user reaches by a short code: its own speed dials, and the one that it has
// dialled last. They are records of package officestate, so every node has them. The dial plan resolves the codes, and the speed
// dials that a customer's users share are in store.Office.
package speeddial
