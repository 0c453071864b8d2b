// Package roomfield describes the settings of a room once, for everything that presents them. The flags of `conclave rooms`,
// the spreadsheet's columns and the portal's form are derived from [All]. [View] and [Apply] convert between the API's room and
// the store's.
//
// docs/contributor/recipes.md says how to add a field.
package roomfield
