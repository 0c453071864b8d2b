// Package rooms has the operations on rooms: their settings, owners, schedules, invitations and join links.
package rooms
