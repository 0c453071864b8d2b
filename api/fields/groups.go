package fields

import "github.com/conclave-voice/conclave/api/v1"

// Groups is the table of ring groups, queues, opening hours and menus. The portal has the sections "ringing" (of ring groups and
// queues), "queue", "hours" and "menu".
var Groups = Table{Name: "groups", View: v1.Group{}, Requests: []any{v1.NewGroup{}, v1.GroupEdit{}}, Fields: []Field{
	{Path: "name", Kind: Text, Flag: "name", EditUsage: "new name", Control: Control{Label: "Name", Required: true}},
	{Path: "account", ShownAs: "accountId", Kind: Reference, Flag: "account", Usage: "the `ACCOUNT` that pays, by id or name"},
	{Path: "extension", Kind: Text, Flag: "extension", Usage: "the `DIGITS` that colleagues dial, up to six; empty removes them",
		Control: Control{Label: "Extension", Hint: "Colleagues dial it, or the name."}},
	{Path: "kind", Kind: Enum, Flag: "kind", Usage: "ring, queue, hours or menu; a new group is ring"},
	{Path: "strategy", Kind: Enum,
		Flag: "strategy", Usage: "who rings: all, order or longest-idle; a new ring group has all, a new queue longest-idle"},
	{Path: "members", Kind: List, Flag: "members", Usage: "all `USERS` of the group in their order, by name or extension"},
	{Path: "ringSeconds", Kind: Duration,
		Flag: "ring-time", Usage: "how long the members ring, together or each; 0: the office's ring time",
		Control: Control{Section: "ringing", Label: "Ring time in seconds", Hint: "Empty: as in the office settings."}},
	{Path: "fallback", Kind: Text,
		Flag: "fallback", Usage: "`DESTINATION` without an answer or a choice, such as *99bob for a mailbox; empty: none",
		Control: Control{Label: "If nobody answers, forward to",
			Hint: "An extension, a group, a number, or *99 and an extension for its mailbox. Empty: the call ends."}},

	{Path: "maxWaitSeconds", Kind: Duration, Flag: "max-wait", Usage: "for a queue: how long a caller waits at most; 0: 10m",
		Control: Control{Section: "queue", Label: "Longest wait in seconds"}},
	{Path: "maxWaiting", Kind: Int, Flag: "max-waiting", Usage: "for a queue: how many callers may wait; 0: 100",
		Control: Control{Section: "queue", Label: "Most waiting callers"}},
	{Path: "wrapUpSeconds", Kind: Duration, Flag: "wrap-up", Usage: "for a queue: how long an agent gets no call after one has ended",
		Control: Control{Section: "queue", Label: "Wrap-up time in seconds", Hint: "An agent’s pause after each call."}},
	{Path: "recordCalls", Kind: Bool, Flag: "record-calls", Usage: "for a queue: record its calls, if the customer may record"},
	{Path: "announcePosition", Kind: Bool, Flag: "announce-position", Usage: "for a queue: callers hear their position",
		Control: Control{Section: "queue", Label: "Tell callers their position"}},
	{Path: "callback", Kind: Bool,
		Flag: "callback", Usage: "for a queue: a caller may press 1 to keep its place and be called back; the account pays",
		Control: Control{Section: "queue", Label: "Offer a callback",
			Hint: "A caller presses 1, and keeps its place. The account pays for the call back."}},

	{Path: "hours.zone", Kind: Text, Flag: "zone", Usage: "for hours: the office's time `ZONE`, such as Europe/Berlin"},
	{Path: "hours.times", Kind: Lines,
		Flag: "times", Usage: "for hours: all opening `TIMES`, such as 'Mon-Fri 9-12, 13-17; Sat 9am-1pm'; empty: always"},
	{Path: "hours.holidays", Kind: Lines,
		Flag: "holidays", Usage: "for hours: all closed `DAYS`, such as 'Dec 24-26, 2027-03-26'; empty: none"},
	{Path: "hours.open", Kind: Text, Flag: "when-open", Usage: "for hours: the `DESTINATION` while the office is open",
		Control: Control{Section: "hours", Label: "When open, calls go to", Required: true,
			Hint: "A user, a group, a menu, a mailbox or a phone number."}},
	{Path: "hours.closed", Kind: Text,
		Flag: "when-closed", Usage: "for hours: the `DESTINATION` at other times; empty: calls are refused",
		Control: Control{Section: "hours", Label: "When closed, calls go to", Hint: "Empty: they are refused."}},
	{Path: "hours.holiday", Kind: Text, Flag: "when-holiday", Usage: "for hours: the `DESTINATION` on holidays; empty: as when closed",
		Control: Control{Section: "hours", Label: "On holidays, calls go to", Hint: "Empty: as when closed."}},

	{Path: "menu.greeting", Kind: Text, Flag: "greeting", Usage: "for a menu: its `PROMPT`, from conclave prompts upload custom-NAME"},
	{Path: "menu.choices", Kind: Map, Flag: "choice", Usage: "for a menu: a `KEY=DESTINATION`, such as 1=sales; 1= removes it"},
	{Path: "menu.timeoutSeconds", Kind: Duration,
		Flag: "choice-time", Usage: "for a menu: the wait for a key after the greeting; 0: 5s",
		Control: Control{Section: "menu", Label: "Wait for a key, in seconds"}},
}}
