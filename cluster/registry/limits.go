package registry

// Limits of a registry. All nodes of a site must agree on them.
const (
	MaxName          = 255             // bytes of a room id, node id or call id
	MaxNodes         = 256             // nodes, including gone ones until their slot is needed
	MaxAddresses     = 8               // addresses of a node, MaxName bytes each
	MaxRooms         = 65_536          // assignments at once
	MaxAdminCommands = 1024            // admin commands in force at once
	MaxDialogs       = 65_536          // dialogs at once
	MaxDialogState   = 8 << 10         // bytes of one dialog's state
	MaxDialogBytes   = 256 << 20       // bytes of all dialogs' state
	MaxBatch         = 256             // changes in one Dialogs command
	MaxCommand       = 1 << 20         // bytes of an encoded command
	RequestWindow    = 256             // requests remembered for each node
	maxSessions      = 2 * MaxNodes    // nodes whose requests are remembered
	MaxFloor         = uint64(1) << 62 // epochs stay below what a signed 64-bit column holds
	maxRecord        = MaxCommand      // bytes of one record of a snapshot
	maxGroupID       = 64              // bytes of the group's id
	smallestDialog   = 5               // bytes of the smallest dialog change, to bound counts
	smallestAddress  = 1               // bytes of the smallest address
)
