package v1

import "time"

// Person is somebody who signs in to the portal.
type Person struct {
	ID            string    `json:"id"`
	Name          string    `json:"name"`
	Email         string    `json:"email"`
	Role          string    `json:"role" enum:"operator,customer,readonly,member,receptionist"`
	CustomerID    string    `json:"customerId,omitempty"`
	CustomerName  string    `json:"customerName,omitempty" doc:"Only in a list of several customers' people"`
	AccountID     string    `json:"accountId,omitempty" doc:"Pays for the rooms that a member or a receptionist creates"`
	AccountName   string    `json:"accountName,omitempty"`
	SIPUser       string    `json:"sipUser,omitempty" doc:"The user name of its phone"`
	Password      bool      `json:"hasPassword" doc:"Whether the user has set a password"`
	Authenticator bool      `json:"hasAuthenticator" doc:"Whether two-factor authentication is on"`
	Provider      bool      `json:"hasProvider" doc:"Whether the user is connected to an OpenID Connect provider"`
	LinkEndsAt    time.Time `json:"linkEndsAt,omitzero" doc:"Expiry of the user's password link, if there is one"`
	CreatedAt     time.Time `json:"createdAt"`
}

// InvitePerson asks for a link by which a person chooses a password.
type InvitePerson struct {
	Mail bool `json:"mail,omitempty" doc:"Also send the link by e-mail"`
}

// PersonLink is a link by which a person chooses a password.
type PersonLink struct {
	Link   string    `json:"link" doc:"Can be used once. Without portal-url it is only a path: prepend the portal's address"`
	EndsAt time.Time `json:"endsAt"`
	Mailed bool      `json:"mailed"`
}

// UseLink presents a person's link: the part after its last slash.
type UseLink struct {
	Secret string `json:"secret" minLength:"1" maxLength:"100"`
}

// ChoosePassword sets a password by a link.
type ChoosePassword struct {
	UseLink
	Password string `json:"password" minLength:"1" maxLength:"500"`
}

// Provider is an OpenID Connect provider by which people sign in.
type Provider struct {
	Name string `json:"name,omitempty" doc:"Display name. Absent if no provider is configured"`
}

// GoToProvider requests the provider's sign-in page.
type GoToProvider struct {
	Link string `json:"link,omitempty" maxLength:"100" doc:"Secret of a link, whose owner is then connected to the provider. Omit it if already connected"`
}

// ProvePassword re-authenticates the signed-in person.
type ProvePassword struct {
	Password string `json:"password" maxLength:"500" doc:"Your current password"`
}

// ProviderPage is the provider's sign-in page.
type ProviderPage struct {
	URL string `json:"url" doc:"Valid for the requesting browser, for 10 minutes"`
}

// ProviderAnswer has the parameters that the provider has added to the redirect URL.
type ProviderAnswer struct {
	State string `json:"state" maxLength:"500"`
	Code  string `json:"code,omitempty" maxLength:"4000"`
	Error string `json:"error,omitempty" maxLength:"500"`
}

// LinkedPerson is the owner of a link.
type LinkedPerson struct {
	Name  string `json:"name"`
	Email string `json:"email"`
}

// ForgottenPassword asks for a link by mail.
type ForgottenPassword struct {
	Email string `json:"email" minLength:"1" maxLength:"500"`
}

// ChangePassword changes the caller's own password.
type ChangePassword struct {
	Old string `json:"old" maxLength:"500"`
	New string `json:"new" minLength:"1" maxLength:"500"`
}

// OwnSession is one of the caller's sessions.
type OwnSession struct {
	ID        string    `json:"id"`
	Device    string    `json:"device" doc:"User-Agent and IP address"`
	CreatedAt time.Time `json:"createdAt"`
	EndsAt    time.Time `json:"endsAt"`
	Current   bool      `json:"current"`
}

// AuthenticatorSecret is a TOTP secret. It takes effect once a code has confirmed it.
type AuthenticatorSecret struct {
	Secret string   `json:"secret"`
	URL    string   `json:"url" doc:"otpauth URL for an app on the same device"`
	QR     []string `json:"qr" doc:"The URL as a QR code: rows of 1 (black) and 0"`
}

// SetAuthenticator turns a person's TOTP codes on or off.
type SetAuthenticator struct {
	Password string `json:"password" maxLength:"500" doc:"Your current password"`
	Secret   string `json:"secret,omitempty" maxLength:"100" doc:"If omitted, two-factor authentication is turned off"`
	Code     string `json:"code,omitempty" maxLength:"30" doc:"The code that the authenticator shows"`
}

// RecoveryCodes are single-use substitutes for the authenticator. They are shown only once.
type RecoveryCodes struct {
	Codes []string `json:"codes" nullable:"false"`
}

// NewPerson is the request to create a person.
type NewPerson struct {
	Email      string `json:"email" minLength:"3" maxLength:"500" doc:"The e-mail address for signing in" example:"ann@example.com"`
	Name       string `json:"name,omitempty" maxLength:"255" doc:"Display name. Default: the name given with the e-mail address, or else the address" example:"Ann Lee"`
	Role       string `json:"role" enum:"operator,customer,readonly,member,receptionist" doc:"operator: full access; customer: full access to one customer; readonly: read access to one customer; member: its own meetings and phone; receptionist: also the switchboard"`
	CustomerID string `json:"customerId,omitempty" maxLength:"64" doc:"Required unless the caller belongs to the customer; not allowed for operator"`
	Password   string `json:"password,omitempty" maxLength:"500" doc:"If omitted, the user cannot sign in with a password yet"`
	Account    string `json:"account,omitempty" maxLength:"255" doc:"Pays for a member's rooms: id or name. Default: its SIP user's, or the only one"`
	SIPUser    string `json:"sipUser,omitempty" maxLength:"255" doc:"The user name of its phone. An operator has none"`
}

// EditPerson changes a person. Omitted fields keep their values.
type EditPerson struct {
	Email         *string `json:"email,omitempty" minLength:"3" maxLength:"500"`
	Name          *string `json:"name,omitempty" maxLength:"255"`
	Role          *string `json:"role,omitempty" enum:"operator,customer,readonly,member,receptionist" doc:"A change of role ends the user's sessions"`
	CustomerID    *string `json:"customerId,omitempty" maxLength:"64" doc:"Empty for an operator"`
	Account       *string `json:"account,omitempty" maxLength:"255" doc:"Pays for the rooms that a member creates from now on: id or name"`
	SIPUser       *string `json:"sipUser,omitempty" maxLength:"255" doc:"Empty: no phone. A change ends the user's sessions"`
	Password      *string `json:"password,omitempty" minLength:"1" maxLength:"500" doc:"A change ends all the user's sessions"`
	Authenticator *bool   `json:"hasAuthenticator,omitempty" doc:"false turns two-factor authentication off, such as after a lost phone"`
	Provider      *bool   `json:"hasProvider,omitempty" doc:"false disconnects the OpenID Connect provider, and ends the user's sessions"`
}

// SignIn begins a session.
type SignIn struct {
	Email    string `json:"email" minLength:"1" maxLength:"500" example:"ann@example.com"`
	Password string `json:"password" minLength:"1" maxLength:"500"`
	Code     string `json:"code,omitempty" maxLength:"30" doc:"Authenticator or recovery code, if two-factor authentication is on"`
}

// Session describes the caller, and what the portal may show.
type Session struct {
	Kind          string    `json:"kind" enum:"person,sip-user,token,local,nobody" doc:"person: a signed-in user; sip-user: a signed-in SIP user; token: an API token; local: a local client of an open API; nobody: not signed in yet"`
	CodeNeeded    bool      `json:"codeNeeded,omitempty" doc:"The password is right; repeat the request with an authenticator code or the PIN"`
	Name          string    `json:"name"`
	Email         string    `json:"email,omitempty"`
	PersonID      string    `json:"personId,omitempty"`
	SIPUser       string    `json:"sipUser,omitempty" doc:"The user name of a signed-in SIP user, or of a person's phone"`
	Password      bool      `json:"hasPassword,omitempty" doc:"The user has a password"`
	Authenticator bool      `json:"hasAuthenticator,omitempty" doc:"Two-factor authentication is on"`
	Provider      bool      `json:"hasProvider,omitempty" doc:"The user is connected to an OpenID Connect provider"`
	Role          string    `json:"role" enum:"operator,reseller,customer,readonly,account,user,member,receptionist"`
	AccountID     string    `json:"accountId,omitempty" doc:"Of an account token"`
	CustomerIDs   *[]string `json:"customerIds,omitempty" doc:"Of a reseller token"`
	CustomerID    string    `json:"customerId,omitempty"`
	CustomerName  string    `json:"customerName,omitempty" doc:"Also absent while the database is unavailable"`
	EndsAt        time.Time `json:"endsAt,omitzero" doc:"When it expires unless it is used. Absent: never"`
}
