// Package devmode gives a developer access to the node of conclave dev.
//
// Its API is open to local processes unless the settings suggest a proxy ([Open]). Where a token is needed, the [Banner] shows one.
package devmode
