package admin

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"slices"
)

// item has the fields by which objects are found in their lists.
type item struct {
	ID, Name, RoomName string
	Focus              struct{ Node string }
}

// list returns the matching items of all pages. filter is a query, such as "&name=x", which only shortens the list.
func (c Client) list(ctx context.Context, path, filter string, matches func(item) bool) (found []item, err error) {
	for after := ""; ; {
		var page struct {
			Items []item
			Next  string
		}
		err := c.Decode(ctx, Get(path+"?limit=1000"+filter+after), &page)
		if p, refused := errors.AsType[*problem](err); refused && p.status == http.StatusUnprocessableEntity && filter != "" {
			return c.list(ctx, path, "", matches) // this list, or this release, has no such filter
		}
		if err != nil {
			return nil, err
		}
		found = append(found, slices.DeleteFunc(page.Items, func(i item) bool { return !matches(i) })...)
		if page.Next == "" {
			return found, nil
		}
		after = Path("&after=%s", page.Next)
	}
}

func onlyID(found []item, kind, name string) (string, error) {
	if len(found) != 1 {
		return "", fmt.Errorf("find %q: %d %s have that name", name, len(found), kind)
	}
	return found[0].ID, nil
}

// ID finds an object of a kind, such as "rooms", by its name.
func (c Client) ID(ctx context.Context, kind, name string) (string, error) {
	found, err := c.list(ctx, "/"+kind, Path("&name=%s", name), func(i item) bool { return i.Name == name })
	if err != nil {
		return "", err
	}
	return onlyID(found, kind, name)
}

// Remove deletes an object of a kind by its name.
func (c Client) Remove(ctx context.Context, kind, name string) error {
	id, err := c.ID(ctx, kind, name)
	if err != nil {
		return err
	}
	return c.Do(ctx, Delete(Path("/%s/%s", kind, id)))
}
