// Package watch is the page that a link to a recording opens. The link's secret is in its fragment, and package api/recordings
// answers the page's requests.
package watch
