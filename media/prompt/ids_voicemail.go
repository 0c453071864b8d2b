package prompt

// Leaving a message in a mailbox.
const (
	MailExtension ID = "mail-extension" // Extension
	MailPerson    ID = "mail-person"    // The person you have called
	MailAbsent    ID = "mail-absent"    // is not available.
	MailInvite    ID = "mail-invite"    // Please leave a message after the tone.
	MailFull      ID = "mail-full"      // This mailbox is full.
	MailSaved     ID = "mail-saved"     // Saved.
	MailNotSaved  ID = "mail-not-saved" // Nothing was saved.
)

// The contents of a mailbox: put together by Mailbox and Received.
const (
	MailYouHave    ID = "mail-you-have"    // You have
	MailNoNew      ID = "mail-no-new"      // no new messages
	MailOneNew     ID = "mail-one-new"     // one new message
	MailNew        ID = "mail-new"         // new messages
	MailAnd        ID = "mail-and"         // and
	MailOneSaved   ID = "mail-one-saved"   // one saved message.
	MailSavedMany  ID = "mail-saved-many"  // saved messages.
	MailFrom       ID = "mail-from"        // Message from
	MailUnknown    ID = "mail-unknown"     // an unknown number
	MailJustNow    ID = "mail-just-now"    // received just now.
	MailReceived   ID = "mail-received"    // received
	MailMinutesAgo ID = "mail-minutes-ago" // minutes ago.
	MailHoursAgo   ID = "mail-hours-ago"   // hours ago.
	MailDaysAgo    ID = "mail-days-ago"    // days ago.
)

// The menu of a mailbox.
const (
	MailEnterPIN    ID = "mail-enter-pin"    // Enter your pin, then press pound.
	MailWrongPIN    ID = "mail-wrong-pin"    // That pin is not valid.
	MailMessageKeys ID = "mail-message-keys" // To repeat, press one. To delete, seven. To save, nine.
	MailDeleted     ID = "mail-deleted"      // Deleted.
	MailUnavailable ID = "mail-unavailable"  // This message is not available now.
	MailNoMore      ID = "mail-no-more"      // No more messages.
	MailKeyNew      ID = "mail-key-new"      // For new messages, press one.
	MailKeySaved    ID = "mail-key-saved"    // For saved messages, press two.
	MailKeyOptions  ID = "mail-key-options"  // For options, press zero.
	MailOptions     ID = "mail-options"      // To record your greeting, press one. To remove it, two. To change your pin, three. To go back, star.
	MailRecord      ID = "mail-record"       // Speak after the tone, then press pound.
	MailNewPIN      ID = "mail-new-pin"      // Enter four to ten digits, then press pound.
	MailRepeatPIN   ID = "mail-repeat-pin"   // Enter them again.
)
