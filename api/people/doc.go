// Package people has the operations on those who may use the API: portal users, their sessions, and tokens. Package auth checks their
// credentials.
package people
