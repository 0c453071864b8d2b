package prompt

// The feature codes of call forwarding and do not disturb.
const (
	ForwardingEnter ID = "forwarding-enter"   // Enter the number to forward calls to, then press pound.
	ForwardingReuse ID = "forwarding-reuse"   // To use the last number again, press only pound.
	ForwardingOn    ID = "forwarding-on"      // Call forwarding is on.
	ForwardingTo    ID = "forwarding-to"      // The number is
	ForwardingOff   ID = "forwarding-off"     // Call forwarding is off.
	MobileAccept    ID = "mobile-accept"      // Office call. To accept, press one.
	DoNotDisturbOn  ID = "do-not-disturb-on"  // Do not disturb is on.
	DoNotDisturbOff ID = "do-not-disturb-off" // Do not disturb is off.
)
