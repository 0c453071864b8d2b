// Package report writes the result of a run: one HTML file for people, and JSON for tools.
//
// The HTML file needs no script, font or network. It is made for a screen, light or dark, and for paper, and nothing in
// it is conveyed by colour alone. html/template escapes everything that comes from outside, such as names and log
// lines.
//
// Go decides what is drawn; the template only renders it.
package report
