package fields

import (
	"cmp"
	"time"

	v1 "github.com/conclave-voice/conclave/api/v1"
	"github.com/conclave-voice/conclave/store"
)

var sounds = []Choice{{"tone", "a tone"}, {"name", "their recorded name"}, {"none", "nothing"}}

// Rooms is the table of rooms.
var Rooms = Table{Name: "rooms", View: v1.Room{}, Requests: []any{v1.NewRoom{}, v1.RoomEdit{}}, Fields: []Field{
	{Path: "name", Kind: Text, Column: "name", Flag: "name", EditUsage: "new name"},
	{Path: "account", ShownAs: "accountId", Kind: Reference, Column: "account", Flag: "account", Usage: "`ACCOUNT` that pays: id or name"},
	{Path: "hostCode", Kind: Code, Column: "host code",
		Flag: "moderator-code", FormerFlag: "host-code", Usage: "access code of moderators: 4 to 12 digits, or random"},
	{Path: "guestCode", Kind: Code, Column: "guest code", Flag: "guest-code", Usage: "access code of guests: 4 to 12 digits, or random"},
	{Path: "codeSpace", Kind: Text, Column: "code space",
		Flag: "code-space", Usage: "code space of the access numbers that lead to the room, or none; needed if there are several",
		EditUsage: "code space of access numbers, for a room that has none"},
	{Path: "codeDigits", Kind: Int, Default: 6, Flag: "code-digits", Usage: "length of random codes, 4 to 12"},
	{Path: "version", Kind: Int},
	{Path: "moderated", Kind: Bool, Column: "moderated",
		Flag: "moderated", Usage: "guests wait with music until a moderator joins",
		Control: Control{Section: "access", Label: "Guests wait until a moderator joins", Hint: "They hear music, or silence."}},
	{Path: "maxParticipants", Kind: Int, Column: "max participants",
		Flag: "max-participants", Usage: "participant limit; 0: only the account's limit applies",
		Control: Control{Section: "access", Label: "Participant limit", Hint: "Empty: only the account’s limit applies.", ZeroIsBlank: true}},
	{Path: "guestRole", Kind: Enum, Column: "guest role",
		Flag: "guest-role", Usage: "speaker, listen-only or moderator",
		Control: Control{Section: "access", Label: "Guests can",
			Choices: []Choice{{"speaker", "speak"}, {"listen-only", "only listen"}, {"moderator", "do all that moderators can"}}}},
	{Path: "lobby", Kind: Bool, Column: "lobby",
		Flag: "lobby", Usage: "guests wait in a lobby until a moderator admits them, one by one",
		Control: Control{Section: "access", Label: "Guests wait in a lobby until a moderator admits them"}},
	{Path: "entrySound", Kind: Enum, Column: "entry sound",
		Flag: "entry-sound", Usage: "none, tone or name",
		Control: Control{Section: "audio", Label: "When somebody joins", Choices: sounds}},
	{Path: "exitSound", Kind: Enum, Column: "exit sound",
		Flag: "exit-sound", Usage: "none, tone or name",
		Control: Control{Section: "audio", Label: "When somebody leaves", Choices: sounds}},
	{Path: "announceCount", Kind: Bool, Default: true, Column: "announce count",
		Flag: "announce-count", Usage: "tell callers the number of participants when they join",
		Control: Control{Section: "audio", Label: "Tell callers the number of participants when they join"}},
	{Path: "music", Kind: Bool, Default: true, Column: "music",
		Flag: "music", Usage: "play music to callers who are alone or waiting",
		Control: Control{Section: "audio", Label: "Play music to callers who are alone or waiting"}},
	{Path: "language", Kind: Text, Column: "language",
		Flag: "language", Usage: "language of the prompts, such as en",
		Control: Control{Section: "audio", Label: "Language", Hint: "Such as en or de. Empty: the language of the called number."}},
	{Path: "endGraceSeconds", Kind: Int, Column: "end grace seconds",
		Flag: "end-grace", Usage: "`SECONDS` that a moderated conference continues after its last moderator has left",
		Control: Control{Section: "access", Label: "Continues after the last moderator left (seconds)",
			Hint: "Applies if guests wait for a moderator."}},
	{Path: "lostGraceSeconds", Kind: Int, Column: "lost grace seconds",
		Flag: "lost-grace", Usage: "`SECONDS` that it continues after its last moderator's call was lost; 0: no limit",
		Control: Control{Section: "access", Label: "Continues after the last moderator’s call was lost (seconds)",
			Hint: "0: for as long as guests stay."}},

	{Path: "recording.mode", Kind: Enum, Column: "recording",
		Flag: "record", Usage: "off, on-demand (by a moderator's key or the API) or always",
		Control: Control{Section: "recording", Label: "Conferences are recorded",
			Choices: []Choice{{"on-demand", "on a moderator’s request"}, {"always", "always"}, {"off", "never"}}}},
	{Path: "recording.format", Kind: Enum, Column: "recording format",
		Flag: "record-format", Usage: "wav or ogg",
		Control: Control{Section: "recording", Label: "Format",
			Choices: []Choice{{"wav", "WAV: plays everywhere"}, {"ogg", "Ogg: small files"}}}},
	{Path: "recording.tracks", Kind: Bool, Column: "recording tracks",
		Flag: "record-tracks", Usage: "also record each participant to a separate file",
		Control: Control{Section: "recording", Label: "Also record each participant to a separate file"}},
	{Path: "recording.announce", Kind: Bool, Default: true, Column: "recording announce",
		Flag: "record-announce", Usage: "announce the recording; many countries require it by law",
		Control: Control{Section: "recording", Label: "Announce the recording", Hint: "Many countries require it by law."}},
	{Path: "recording.retentionDays", Kind: Int, Column: "recording retention days",
		Flag: "record-retention", Usage: "`DAYS` that recordings are kept after they end; 0: the node's default",
		Control: Control{Section: "recording", Label: "Keep for (days)", Hint: "Empty: the operator’s default.", ZeroIsBlank: true}},

	{Path: "schedule.start", Kind: Time, Column: "schedule start",
		Flag: "start", Usage: "`TIME` of the first conference, such as \"2 March 2026, 10:00\"; \"\": the room is always open"},
	{Path: "schedule.zone", Kind: Text, Column: "schedule zone",
		Flag: "zone", Usage: "time `ZONE` of the schedule, such as Europe/Berlin; for a new room, this machine's if not given"},
	{Path: "schedule.lengthSeconds", Kind: Duration, Truncates: true, Column: "schedule length seconds",
		Flag: "length", Usage: "how long a conference lasts; 1h if not given"},
	{Path: "schedule.repeat", Kind: Text, Column: "schedule repeat",
		Flag: "repeat", Usage: "daily, weekdays, weekly, monthly, yearly, or an iCalendar `RULE`; \"\": once"},
	{Path: "schedule.until", Kind: Date, Column: "schedule until",
		Flag: "until", Usage: "last `DATE` of a repeating conference"},
	{Path: "schedule.except", Kind: Dates, Column: "schedule except",
		Flag: "except", Usage: "`DATE` without a conference; may be repeated, and replaces the room's list"},
	{Path: "schedule.earlySeconds", Kind: Duration, Truncates: true, Column: "schedule early seconds",
		Flag: "early", Usage: "how long before the start callers may join; 10m if not given"},
	{Path: "schedule.warningSeconds", Kind: Duration, Truncates: true, Column: "schedule warning seconds",
		Flag: "warning", Usage: "how long before the end callers are warned; 5m if not given"},

	{Path: "calls", Kind: List, Column: "calls",
		Flag: "call", Usage: "`NUMBERS` that the room calls when its conference starts; replaces the room's list; \"\": none"},
	{Path: "callBack", Kind: Bool, Column: "call back",
		Flag: "call-back", Usage: "call back participants whose calls were lost; they rejoin by pressing a key",
		Control: Control{Section: "calls", Label: "Call back participants whose calls were lost"}},
	{Path: "keys", Kind: Map, Column: "keys",
		Flag: "key", Usage: "`KEYS=ACTION`, such as *6=mute-self; replaces all keys of the room"},
	{Path: "homeSite", Kind: Text, Column: "home site",
		Flag: "home-site", Usage: "`SITE` where the conference normally runs",
		Control: Control{Section: "placement", Label: "Home site", Hint: "Conferences normally run there.", OperatorOnly: true}},
	{Path: "afterCut", Kind: Enum, Column: "after cut",
		Flag: "after-partition", FormerFlag: "after-cut",
		Usage: "after a network partition: drain (the sites' conferences stay separate) or bridge (they are merged)",
		Control: Control{Section: "placement", Label: "After a network partition",
			Choices: []Choice{{"drain", "the sites’ conferences stay separate"}, {"bridge", "they are merged"}}}},

	{Path: "video", Kind: Bool, Default: true, Column: "video",
		Flag: "video", Usage: "allow cameras and screen sharing",
		Control: Control{Section: "video", Label: "Allow cameras and screen sharing"}},
	{Path: "maxVideoSenders", Kind: Int, Column: "max video senders",
		Flag: "max-video-senders", Usage: "limit of cameras and screens at once, at most 100; 0: 25",
		Control: Control{Section: "video", Label: "Cameras and screens at once", Hint: "At most 100. Empty: 25.", ZeroIsBlank: true}},
	{Path: "interpretation", Kind: List, Column: "interpretation",
		Flag: "interpretation", Usage: "`LANGUAGES` of the interpreters' channels, such as es,fr; \"\": none"},

	{Path: "captions", Kind: Enum, Column: "captions",
		Flag: "captions", Usage: "off, on-demand (by a moderator or the API) or always",
		Control: Control{Section: "recording", Label: "Live captions", Hint: "A transcript is kept unless conferences are never recorded.",
			Choices: []Choice{{"on-demand", "on a moderator’s request"}, {"always", "always"}, {"off", "never"}}}},

	{Path: "runOver", Kind: Bool, Column: "run over",
		Flag: "run-over", Usage: "a scheduled conference continues past its end",
		Control: Control{Section: "schedule", Label: "Conferences may run past their end"}},
	{Path: "aloneSeconds", Kind: Duration, Column: "alone seconds",
		Flag: "alone", Usage: "how long a participant may be alone before being asked to stay, and released without an answer; 0: no limit"},
	{Path: "chatHistory", Kind: Bool, Column: "chat history",
		Flag: "chat-history", Usage: "participants see the chat from before they joined",
		Control: Control{Section: "access", Label: "Latecomers see the earlier chat"}},
	id,
}}

// RoomDefaults returns the settings of a new room.
func RoomDefaults() store.Room {
	return store.Room{
		GuestRole:     store.RoleSpeaker,
		EntrySound:    store.SoundTone,
		ExitSound:     store.SoundTone,
		AnnounceCount: true,
		Music:         true,
		Video:         true,
		Captions:      store.CaptionsOnDemand,
		Recording:     store.RecordingSettings{Mode: store.RecordOnDemand},
	}
}

// recordOff is the API's name of store.RecordOff and store.CaptionsOff, which are empty.
const recordOff = "off"

// RoomView returns a room as the API shows it, including its access codes. The caller adds the schedule.
func RoomView(r store.Room) v1.Room {
	if r.Numberless() {
		r.CodeSpace = store.NoNumber
	}
	return v1.Room{
		ID: string(r.ID), CustomerID: string(r.CustomerID), AccountID: string(r.AccountID), Name: r.Name, CodeSpace: r.CodeSpace,
		Version: r.Version, CreatedAt: r.CreatedAt, UpdatedAt: r.UpdatedAt,

		HostCode:         r.HostCode,
		GuestCode:        r.GuestCode,
		HomeSite:         r.HomeSite,
		Moderated:        r.Moderated,
		Lobby:            r.Lobby,
		EndGraceSeconds:  int(r.EndGrace / time.Second),
		LostGraceSeconds: int(r.LostGrace / time.Second),
		MaxParticipants:  r.MaxParticipants,
		GuestRole:        string(r.GuestRole),
		EntrySound:       string(r.EntrySound),
		ExitSound:        string(r.ExitSound),
		AnnounceCount:    r.AnnounceCount,
		Music:            r.Music,
		Video:            r.Video,
		MaxVideoSenders:  r.MaxVideoSenders,
		Keys:             convertKeys[string](r.Keys),
		Language:         r.Language,
		Interpretation:   r.Interpretation,
		Calls:            r.Calls,
		CallBack:         r.CallBack,
		RunOver:          r.RunOver,
		AloneSeconds:     int(r.AloneTimeout / time.Second),
		ChatHistory:      r.ChatHistory,
		AfterCut:         string(cmp.Or(r.AfterCut, store.AfterCutDrain)),
		Captions:         cmp.Or(string(r.Captions), recordOff),
		Recording: v1.RoomRecording{
			Mode:          cmp.Or(string(r.Recording.Mode), recordOff),
			Format:        string(cmp.Or(r.Recording.Format, store.FormatWAV)),
			Tracks:        r.Recording.Tracks,
			Announce:      !r.Recording.Silent,
			RetentionDays: r.Recording.Retention,
		},
	}
}

// ApplyRoom copies the given settings into a room. The caller applies Schedule and Calls, which depend on the clock and the country.
func ApplyRoom(r *store.Room, given v1.RoomSettings) {
	applyCode(&r.HostCode, given.HostCode)
	applyCode(&r.GuestCode, given.GuestCode)
	Apply(&r.HomeSite, given.HomeSite)
	Apply(&r.Moderated, given.Moderated)
	Apply(&r.Lobby, given.Lobby)
	ApplySeconds(&r.EndGrace, given.EndGraceSeconds)
	ApplySeconds(&r.LostGrace, given.LostGraceSeconds)
	Apply(&r.MaxParticipants, given.MaxParticipants)
	Apply((*string)(&r.GuestRole), given.GuestRole)
	Apply((*string)(&r.EntrySound), given.EntrySound)
	Apply((*string)(&r.ExitSound), given.ExitSound)
	Apply(&r.AnnounceCount, given.AnnounceCount)
	Apply(&r.Music, given.Music)
	Apply(&r.Video, given.Video)
	Apply(&r.MaxVideoSenders, given.MaxVideoSenders)
	Apply(&r.Language, given.Language)
	Apply(&r.CallBack, given.CallBack)
	Apply(&r.RunOver, given.RunOver)
	ApplySeconds(&r.AloneTimeout, given.AloneSeconds)
	Apply(&r.ChatHistory, given.ChatHistory)
	Apply((*string)(&r.AfterCut), given.AfterCut)
	if given.Interpretation != nil {
		r.Interpretation = nil
		for _, tag := range *given.Interpretation {
			r.Interpretation = append(r.Interpretation, store.Language(tag))
		}
	}
	Apply((*string)(&r.Captions), given.Captions)
	if r.Captions == recordOff {
		r.Captions = store.CaptionsOff
	}
	if given.Keys != nil {
		r.Keys = convertKeys[store.Action](*given.Keys)
		if len(r.Keys) == 0 {
			r.Keys = nil // the default keys
		}
	}
	if given.Recording != nil {
		applyRecording(&r.Recording, *given.Recording)
	}
}

func applyRecording(r *store.RecordingSettings, given v1.RoomRecordingEdit) {
	Apply((*string)(&r.Mode), given.Mode)
	if r.Mode == recordOff {
		r.Mode = store.RecordOff
	}
	Apply((*string)(&r.Format), given.Format)
	Apply(&r.Tracks, given.Tracks)
	applyInverted(&r.Silent, given.Announce)
	Apply(&r.Retention, given.RetentionDays)
}

func convertKeys[To, From ~string](keys map[string]From) map[string]To {
	if keys == nil {
		return nil
	}
	converted := make(map[string]To, len(keys))
	for key, action := range keys {
		converted[key] = To(action)
	}
	return converted
}

// applyCode leaves a "random" code empty, for the store to choose.
func applyCode(code, given *string) {
	Apply(code, given)
	if *code == "random" {
		*code = ""
	}
}
