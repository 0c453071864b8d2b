// Package agentcodes is the application behind the feature codes with which an agent logs in to queues and out of them, such as *54.
// It makes the change (package groups), confirms it, and hangs up. The call is free.
package agentcodes
