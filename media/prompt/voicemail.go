package prompt

import "time"

// Mailbox returns the prompts that announce the numbers of new and saved messages.
func (l *Library) Mailbox(lang string, fresh, saved int) []ID {
	return l.put(lang, func(g grammar) []ID {
		count := func(n int, one, many ID) []ID {
			switch n {
			case 0:
				return []ID{MailNoNew}
			case 1:
				return []ID{one}
			}
			return append(g.counted(n), many)
		}
		ids := append([]ID{MailYouHave}, count(fresh, MailOneNew, MailNew)...)
		if saved > 0 {
			ids = append(append(ids, MailAnd), count(saved, MailOneSaved, MailSavedMany)...)
		}
		return ids
	})
}

// Received returns the prompts that announce a message's age. Unlike a time of day, that is right in every time zone.
func (l *Library) Received(lang string, age time.Duration) []ID {
	const day = 24 * time.Hour
	unit, word := day, MailDaysAgo
	switch {
	case age < 2*time.Minute:
		return []ID{MailJustNow}
	case age < 2*time.Hour:
		unit, word = time.Minute, MailMinutesAgo
	case age < 2*day:
		unit, word = time.Hour, MailHoursAgo
	}
	return l.put(lang, func(g grammar) []ID { return around(MailReceived, g.counted(int(age/unit)), word) })
}
