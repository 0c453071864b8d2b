package configfile

import (
	"cmp"
	"slices"

	"github.com/conclave-voice/conclave/api/configfile/shape"
)

// Operations returns the ids of those that the kinds name.
func Operations() (ids []string) {
	for _, k := range newCatalogue() {
		ids = append(ids, k.list, k.add, k.edit, k.remove)
	}
	return slices.DeleteFunc(ids, func(id string) bool { return id == "" })
}

// Keys returns those of all fields and their members, such as "tariffs.rates.prefix".
func Keys() (keys []string) {
	var add func(key string, of *shape.Shape)
	add = func(key string, of *shape.Shape) {
		keys = append(keys, key)
		for _, m := range cmp.Or(of.Element, of).Members {
			add(key+"."+m.Key, m.Shape)
		}
	}
	for _, k := range newCatalogue() {
		for _, f := range k.fields {
			add(k.key+"."+f.key, f.shape)
		}
	}
	return keys
}
