package v1

// Presence says whether a SIP user can be called.
type Presence struct {
	Username  string `json:"username"`
	Extension string `json:"extension,omitempty"`
	Name      string `json:"name,omitempty"`
	Status    string `json:"status" enum:"offline,available,away,busy,on-the-phone,do-not-disturb"`
	Note      string `json:"note,omitempty" doc:"The text that the user's phone has published"`
}
