// Package indialog sends the SIP messages that a customer application asks for in the dialog of its call: a 180 with Alert-Info, and
// requests such as INFO. Package verb has checked them.
package indialog
