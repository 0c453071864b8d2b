// Package refusal marks an error with the field of the request that caused it, and with a stable code. The API adds both to its problem
// documents, so that a form can show the error beside the field and in the user's language. The portal's text for each code is in
// web/portal/assets/refusals.js.
package refusal
