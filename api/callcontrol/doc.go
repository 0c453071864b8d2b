// Package callcontrol has the operations that place, list and control live calls, also in the dialect of jambonz, and the streams of
// their events. Commands read only the replica, so they work without the database.
package callcontrol
