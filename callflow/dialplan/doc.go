// Package dialplan decides where a call goes. It is pure: [Resolve] reads only its [Request] and the [Facts].
//
// Every call is resolved here, whoever asks for it: a carrier, a phone, a transfer, a redirect, a forwarded number, a room, a customer
// application or the API. The first match wins:
//
//  1. a SIP URI at a trusted host
//  2. one of our own numbers, which never goes to a carrier
//  3. a service code, such as *43
//  4. a room of the account, by its id
//  5. a SIP user or a group of the customer, by name or extension
//  6. a feature code that the customer has chosen
//  7. the application that takes the calls of the account's phones
//  8. a feature's default code, such as *97
//  9. a short number or another outside number, with its carriers
//
// An emergency number of the phone's country comes before all of these. With prefixes it comes after step 6, as do 112, 911 and any other
// that has a route. The numbers 999 and 000 of other countries come after the short numbers.
//
// A speed dial or a redial is replaced by its destination, which then takes the same steps. So does the text after a [Prefix].
//
// The [Origin] and the form of the [Destination] leave some of these out. No target is returned before package rights has allowed it
// and named its payer. Money and limits are not the dial plan's concern: package gate checks them.
package dialplan
