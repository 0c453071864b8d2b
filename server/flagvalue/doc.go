// Package flagvalue parses values that the settings of several units have. Its errors name the flag and the fix.
package flagvalue
