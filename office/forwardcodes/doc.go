// Package forwardcodes is the application behind the feature codes of call forwarding and do not disturb, such as *72. It changes the
// dialling user's settings (package forwarding), confirms the change, and hangs up. The call is free.
package forwardcodes
