// Package pricing has the operations on tariffs, their rates and price lists, and products.
package pricing
