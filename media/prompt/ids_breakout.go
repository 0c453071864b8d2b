package prompt

// Breakout rooms and language channels. Sentences without a full stop are followed by a Number.
const (
	EnterBreakoutCount ID = "breakout-count"   // Enter the number of rooms, then press pound.
	BreakoutOpen       ID = "breakout-open"    // Breakout rooms are open.
	BreakoutEnding     ID = "breakout-ending"  // The breakout rooms close soon.
	InBreakoutRoom     ID = "in-breakout-room" // You are in room
	InMainRoom         ID = "in-main-room"     // You are in the main room.
	HelpRequested      ID = "help-requested"   // You have asked for help.
	HelpNeeded         ID = "help-needed"      // Help is needed in room
	InterpreterNow     ID = "interpreter-now"  // You are an interpreter.
	HearingChannel     ID = "hearing-channel"  // You hear channel
	HearingOriginal    ID = "hearing-original" // You hear the original.
)
