// Package prompts has the operations on uploaded prompts.
package prompts
