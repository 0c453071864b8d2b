package v1

import "time"

// Room is the stored record that an access code selects.
type Room struct {
	ID               string            `json:"id"`
	CustomerID       string            `json:"customerId"`
	CustomerName     string            `json:"customerName,omitempty" doc:"Only in a list of several customers' rooms"`
	AccountID        string            `json:"accountId"`
	Name             string            `json:"name"`
	CodeSpace        string            `json:"codeSpace" doc:"none: no access number leads to the room"`
	HostCode         string            `json:"hostCode" doc:"The moderator access code. Empty for read-only tokens"`
	GuestCode        string            `json:"guestCode" doc:"Empty for read-only tokens, if guests are moderators"`
	HomeSite         string            `json:"homeSite"`
	Moderated        bool              `json:"moderated" doc:"Guests wait until a moderator joins"`
	Lobby            bool              `json:"lobby" doc:"Each guest waits until a moderator admits it"`
	EndGraceSeconds  int               `json:"endGraceSeconds" doc:"How long a moderated conference continues after the last moderator leaves"`
	LostGraceSeconds int               `json:"lostGraceSeconds" doc:"How long it continues after the last moderator's call is lost; 0 is no limit"`
	MaxParticipants  int               `json:"maxParticipants" doc:"0 means that the room has no limit of its own"`
	Video            bool              `json:"video" doc:"Participants may use cameras and share screens"`
	MaxVideoSenders  int               `json:"maxVideoSenders" doc:"Cameras and screens at once; 0 means 25"`
	GuestRole        string            `json:"guestRole" enum:"speaker,listen-only,moderator"`
	EntrySound       string            `json:"entrySound" enum:"none,tone,name"`
	ExitSound        string            `json:"exitSound" enum:"none,tone,name"`
	AnnounceCount    bool              `json:"announceCount" doc:"Announce the participant count to each caller who joins"`
	Music            bool              `json:"music" doc:"Play music to a caller who is alone or waiting"`
	Keys             map[string]string `json:"keys,omitempty" doc:"In-conference DTMF commands. Absent: the defaults"`
	Language         string            `json:"language,omitempty" doc:"Absent: the access number's language"`
	Interpretation   []string          `json:"interpretation,omitempty" doc:"The language channels for interpreters"`
	Recording        RoomRecording     `json:"recording"`
	Captions         string            `json:"captions" enum:"off,on-demand,always" doc:"Live captions; their transcript is stored unless recording is off"`
	Calls            []string          `json:"calls,omitempty" doc:"Numbers that the room dials out to when its conference begins"`
	Schedule         *RoomSchedule     `json:"schedule,omitempty" doc:"Absent: callers may join at any time"`
	CallBack         bool              `json:"callBack" doc:"Call back participants whose calls were lost"`
	AfterCut         string            `json:"afterCut" enum:"drain,bridge" doc:"After a network partition heals, the cut-off site's callers stay separate (drain) or rejoin the others (bridge)"`
	RunOver          bool              `json:"runOver" doc:"A scheduled conference continues past its end"`
	AloneSeconds     int               `json:"aloneSeconds" doc:"A participant who is alone for this long is asked to stay, or else released; 0 is never"`
	ChatHistory      bool              `json:"chatHistory" doc:"Participants see the chat from before they joined"`
	Version          int64             `json:"version" doc:"Increases with every change; an edit gives the version that it read"`
	CreatedAt        time.Time         `json:"createdAt"`
	UpdatedAt        time.Time         `json:"updatedAt"`

	Warnings []string `json:"warnings,omitempty" doc:"References to things that do not exist. Returned only when it is saved"`
}

// RoomRecording has a room's recording settings.
type RoomRecording struct {
	Mode          string `json:"mode" enum:"off,on-demand,always" doc:"on-demand: started by a moderator's DTMF command or by the API; always: every conference, from its first participant"`
	Format        string `json:"format" enum:"wav,ogg"`
	Tracks        bool   `json:"tracks" doc:"Also record a track for each participant"`
	Announce      bool   `json:"announce" doc:"Announce the recording to participants. Many countries require this by law"`
	RetentionDays int    `json:"retentionDays" doc:"Days that recordings are kept after their end; 0 is the node's default"`
}

// RoomSchedule defines when a room's conferences take place. Callers are released at the end of each, unless the room runs over.
type RoomSchedule struct {
	Start          string       `json:"start" doc:"Start of the first conference, in the schedule's time zone" example:"2026-03-02T10:00"`
	Zone           string       `json:"zone" example:"Europe/Berlin"`
	LengthSeconds  int          `json:"lengthSeconds"`
	Repeat         string       `json:"repeat,omitempty" doc:"An iCalendar recurrence rule (RFC 5545) without its end. Absent: a single conference" example:"FREQ=WEEKLY;BYDAY=MO"`
	Until          string       `json:"until,omitempty" doc:"Last date on which a conference may occur" example:"2026-12-31"`
	Except         []string     `json:"except,omitempty" doc:"Dates without a conference" example:"[\"2026-12-24\"]"`
	EarlySeconds   int          `json:"earlySeconds" doc:"How long before the start callers may join"`
	WarningSeconds int          `json:"warningSeconds" doc:"How long before the end callers hear a warning; 0 is no warning"`
	Next           []Occurrence `json:"next" doc:"The next conferences, at most five"`
}

// Occurrence is one conference of a schedule.
type Occurrence struct {
	Start time.Time `json:"start"`
	End   time.Time `json:"end"`
}

// RoomScheduleEdit changes only the fields that are set. Dates and times are read as people write them.
type RoomScheduleEdit struct {
	Start          *string   `json:"start,omitempty" maxLength:"100" doc:"Date and time of the first conference. Empty removes the schedule" example:"2 March 2026, 10:00"`
	Zone           *string   `json:"zone,omitempty" maxLength:"64" doc:"Required for a new schedule" example:"Europe/Berlin"`
	LengthSeconds  *int      `json:"lengthSeconds,omitempty" minimum:"60" maximum:"604800" doc:"New schedule: 3600"`
	Repeat         *string   `json:"repeat,omitempty" maxLength:"500" doc:"daily, weekdays, weekly, monthly, yearly, or an iCalendar rule (RFC 5545). New schedule: empty, for once" example:"weekly"`
	Until          *string   `json:"until,omitempty" maxLength:"100" doc:"The last date. Empty: no end"`
	Except         *[]string `json:"except,omitempty" maxItems:"366" doc:"All dates without a conference"`
	EarlySeconds   *int      `json:"earlySeconds,omitempty" minimum:"0" maximum:"86400" doc:"New schedule: 600"`
	WarningSeconds *int      `json:"warningSeconds,omitempty" minimum:"0" maximum:"604800" doc:"New schedule: 300, or 0 if the conference lasts ten minutes or less"`
}

// RoomRecordingEdit changes only the fields that are set.
type RoomRecordingEdit struct {
	Mode          *string `json:"mode,omitempty" enum:"off,on-demand,always" doc:"New room: on-demand"`
	Format        *string `json:"format,omitempty" enum:"wav,ogg" doc:"New room: wav"`
	Tracks        *bool   `json:"tracks,omitempty" doc:"New room: false"`
	Announce      *bool   `json:"announce,omitempty" doc:"New room: true"`
	RetentionDays *int    `json:"retentionDays,omitempty" minimum:"0" maximum:"36525" doc:"New room: 0, the node's default"`
}

// RoomSettings are the settings for creating or editing a room. An omitted field keeps its value or, in a new room, gets its default.
type RoomSettings struct {
	HostCode         *string            `json:"hostCode,omitempty" pattern:"^([0-9]{4,12}|random)$" patternDescription:"4 to 12 digits, or random" doc:"The moderator access code, unique in the code space. New room: random if omitted"`
	GuestCode        *string            `json:"guestCode,omitempty" pattern:"^([0-9]{4,12}|random)$" patternDescription:"4 to 12 digits, or random" doc:"Like hostCode, and different from it"`
	HomeSite         *string            `json:"homeSite,omitempty" maxLength:"255" doc:"New room: the node's site"`
	Moderated        *bool              `json:"moderated,omitempty" doc:"New room: false"`
	Lobby            *bool              `json:"lobby,omitempty" doc:"New room: false"`
	EndGraceSeconds  *int               `json:"endGraceSeconds,omitempty" minimum:"0" maximum:"86400" doc:"New room: 0"`
	LostGraceSeconds *int               `json:"lostGraceSeconds,omitempty" minimum:"0" maximum:"86400" doc:"New room: 0"`
	MaxParticipants  *int               `json:"maxParticipants,omitempty" minimum:"0" maximum:"1000000000" doc:"New room: 0, no limit"`
	Video            *bool              `json:"video,omitempty" doc:"New room: true"`
	MaxVideoSenders  *int               `json:"maxVideoSenders,omitempty" minimum:"0" maximum:"100" doc:"New room: 0, which means 25"`
	GuestRole        *string            `json:"guestRole,omitempty" enum:"speaker,listen-only,moderator" doc:"New room: speaker"`
	EntrySound       *string            `json:"entrySound,omitempty" enum:"none,tone,name" doc:"New room: tone"`
	ExitSound        *string            `json:"exitSound,omitempty" enum:"none,tone,name" doc:"New room: tone"`
	AnnounceCount    *bool              `json:"announceCount,omitempty" doc:"New room: true"`
	Music            *bool              `json:"music,omitempty" doc:"New room: true"`
	Keys             *map[string]string `json:"keys,omitempty" doc:"All DTMF commands of the room; {} restores the defaults"`
	Language         *string            `json:"language,omitempty" maxLength:"35" doc:"BCP 47"`
	Interpretation   *[]string          `json:"interpretation,omitempty" maxItems:"9" doc:"All language channels, as BCP 47 tags"`
	Recording        *RoomRecordingEdit `json:"recording,omitempty" doc:"Only the given fields change"`
	Captions         *string            `json:"captions,omitempty" enum:"off,on-demand,always" doc:"New room: on-demand"`
	Calls            *[]string          `json:"calls,omitempty" maxItems:"100" doc:"All numbers that the room dials out to when its conference begins" example:"[\"+49 89 123456\"]"`
	Schedule         *RoomScheduleEdit  `json:"schedule,omitempty" doc:"Only the given fields change. New room: none"`
	CallBack         *bool              `json:"callBack,omitempty" doc:"Call back participants whose calls were lost. New room: false"`
	AfterCut         *string            `json:"afterCut,omitempty" enum:"drain,bridge" doc:"After a network partition heals, the cut-off site's callers stay separate (drain) or rejoin the others (bridge). New room: drain"`
	RunOver          *bool              `json:"runOver,omitempty" doc:"New room: false"`
	AloneSeconds     *int               `json:"aloneSeconds,omitempty" minimum:"0" maximum:"86400" doc:"New room: 0, nobody is asked"`
	ChatHistory      *bool              `json:"chatHistory,omitempty" doc:"New room: false"`
}

// NewRoom is the request to create a room.
type NewRoom struct {
	Account    string `json:"account,omitempty" maxLength:"255" doc:"The account that pays: id or name. Only members leave it out"`
	Name       string `json:"name" minLength:"1" maxLength:"255"`
	CodeSpace  string `json:"codeSpace,omitempty" maxLength:"255" doc:"Selects the access numbers that reach the room. none: only browsers do. Required if there are several"`
	CodeDigits int    `json:"codeDigits,omitempty" minimum:"4" maximum:"12" default:"6" doc:"Length of random codes"`
	RoomSettings
}

// RoomEdit changes only the fields that are set.
type RoomEdit struct {
	Version   *int64  `json:"version,omitempty" minimum:"1" doc:"The version last read; or send it as If-Match"`
	Name      *string `json:"name,omitempty" minLength:"1" maxLength:"255"`
	CodeSpace *string `json:"codeSpace,omitempty" minLength:"1" maxLength:"255" doc:"Gives access numbers to a room that has none"`
	RoomSettings
}

// RoomOwner is the person who owns a room. It is empty if there is none.
type RoomOwner struct {
	PersonID string `json:"personId,omitempty"`
	Name     string `json:"name,omitempty"`
	Email    string `json:"email,omitempty"`
}

// SetRoomOwner hands a room over.
type SetRoomOwner struct {
	Person string `json:"person" maxLength:"255" doc:"Id or e-mail address. Empty: nobody"`
}
