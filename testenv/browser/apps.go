package browser

import (
	cdpbrowser "github.com/chromedp/cdproto/browser"
	"github.com/chromedp/cdproto/cdp"
	"github.com/chromedp/cdproto/page"
	"github.com/chromedp/chromedp"
)

// Allow grants all pages a permission, such as notifications.
func (b *Browser) Allow(permission string) {
	b.t.Helper()
	params := cdpbrowser.SetPermissionParams{Permission: &cdpbrowser.PermissionDescriptor{Name: permission}, Setting: "granted"}
	if _, err := chromedp.Call(b.ctx, cdpbrowser.SetPermission, params); err != nil {
		b.t.Fatal(err)
	}
}

// InstallabilityErrors returns Chromium's reasons not to install the page as an app.
func (b *Browser) InstallabilityErrors() (ids []string) {
	b.t.Helper()
	result, err := chromedp.Call(b.ctx, page.GetInstallabilityErrors, cdp.Empty{})
	if err != nil {
		b.t.Fatal(err)
	}
	for _, e := range result.InstallabilityErrors {
		ids = append(ids, e.ErrorID)
	}
	return ids
}
