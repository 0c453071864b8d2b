// Package prices lists what an account pays, for its customer to read.
//
// An account's product may assign a service, or a prefix of it, to another tariff than the account's own. [List] merges these into one
// price list in which the longest matching prefix applies, with the same result as store.Tariffs.RateFor. It leaves out all rates of those
// tariffs that the account does not pay.
package prices
