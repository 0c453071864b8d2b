// Package qrcode encodes QR codes in the form that the API returns.
package qrcode
