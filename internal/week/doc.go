// Package week reads the times at which a price applies or an office is open: parts of the week, such as "mon-fri 20:00-08:00", and
// holidays. It knows their time zones.
package week
