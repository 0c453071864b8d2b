package dtmf

// Digit is a DTMF digit: '0' to '9', '*', '#', 'A' to 'D'. The zero Digit is none.
type Digit byte

// digitsByCode lists the digits by event code (RFC 4733 section 3.2).
const digitsByCode = "0123456789*#ABCD"

// Valid reports whether d is one of the sixteen digits.
func (d Digit) Valid() bool { return d.code() >= 0 }

// String returns the digit, or "" for the zero Digit.
func (d Digit) String() string {
	if d == 0 {
		return ""
	}
	return string(rune(d))
}

// code is the event code, or -1.
func (d Digit) code() int {
	for i := range len(digitsByCode) {
		if digitsByCode[i] == byte(d) {
			return i
		}
	}
	return -1
}
