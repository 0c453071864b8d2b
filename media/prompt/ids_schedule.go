package prompt

// Extending a scheduled conference.
const (
	Extended     ID = "extended"      // The conference has been extended.
	CannotExtend ID = "cannot-extend" // The conference cannot be extended.
)
