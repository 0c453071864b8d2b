// Package office has the operations on a customer's office: its settings, emergency locations, groups, menus, opening hours and agents.
package office
