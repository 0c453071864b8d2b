// Package portal is the portal: a single-page application that calls the REST API as the signed-in user. Customers and
// operators get the same pages, filtered by role. The API enforces all permissions.
//
// # Structure
//
// The pages are plain HTML, CSS and JavaScript modules, embedded in the binary, without a library or a build step.
//
//	app.js      the shell: menu, sign-in, routing, periodic refresh, button actions
//	pages.js    the list of pages, and the roles that see each in the menu
//	views/      the module of each page
//	dom.js      elements: h, table, button, time, word; patch, which applies only the differences
//	parts.js    parts of pages: head, panel, facts, link, copy
//	listing.js  lists with search and paging
//	editor.js   typed fields, and the dialogs to add, edit and remove an object
//	choices.js  fields that choose between sets of fields, or several items
//	dialogs.js  toast, ask, dialog
//	fielderrors.js  errors beside their fields; problems.js and refusals.js word those of the API
//	session.js  who the page belongs to, and the new sign-in when a session ends
//	words.js    dates, durations, numbers, money
//	i18n.js     t and rich, which translate a text by the catalogues in lang/; language.js, which all pages share
//	brand.js    the name, logo and colour of the operator or a customer
//	icons.js    icons
//	qrcode.js   QR codes
//	api.js      the API: get, post, put, edit, remove, all
//	socket.js   the API's WebSocket for commands and events, which the switchboard uses instead
//	style.css   colours, typography and component styles
//	calls.css   the styles of the call log and the switchboard
//
// Forms take their inputs from the tables of package fields: tables.go writes them into tables.js, and catalogue.js makes the inputs.
//
// # Adding a page
//
// Write a module in assets/views, and add it to assets/pages.js. The address #/rooms/ID/edit selects the page
// rooms, and calls its functions with the rest: 'ID', 'edit'. A module exports
//
//	load(...rest)        calls the API. It may return a promise, whose result becomes data
//	draw(data, ...rest)  returns the elements: a list that begins with head('Title', button(...))
//	every                optional refresh interval in milliseconds: 2000 by default, 0 for forms and static pages
//	open(redraw)         optional, for a page with a connection: called before its first draw. It returns the function that closes it
//
// Each refresh draws the whole page and patches the differences into the DOM. So draw keeps no state, and typed input
// survives. Give the rows of changing lists a key; table does that for items with an id.
//
// A button's action is one function:
//
//	button(t('Remove'), async () => {
//	  if (!await ask(t('Remove {name}?', room), t('Its codes are free at once.'), t('Remove'), true)) return false;
//	  await remove(path('rooms', room.id));
//	  toast(t('Removed {name}.', room));
//	})
//
// The function is not called again while it runs. Afterwards the page is reloaded, unless the function returned false.
// An exception is shown to the user, so actions need no error handling. Forms have onsubmit, fields onchange and oninput.
//
// # Errors in forms
//
// An exception from a form or dialog is shown beside the input that it is about. The API names the field and a code (package refusal),
// and refusals.js has a text for each code. The input is found by its name, or by the attribute data-field if the API's name differs. A
// page's own checks throw a FieldError. The title of an input with a pattern is its error text.
//
// When the session ends while a page has inputs, requests wait until the same user has signed in again, and are then repeated.
//
// # Languages
//
// Each text that a customer can see goes through t or rich, as one single-quoted literal: the English text is the key. Texts are whole
// sentences or labels with placeholders, since word order and endings differ between languages. For the same reason, shared parts take
// whole texts: new Listing(t('Search rooms')), copy(link, t('Copy the link')). Operators get English throughout.
//
// # Rules
//
//   - Text is only ever inserted as text, so no input from callers can become markup. The content security policy allows
//     no scripts or styles but these files.
//   - Terms are those of the command line. Show names, never ids, and format dates, amounts and numbers with words.js.
//   - Everything works by keyboard, with a screen reader, in dark and light mode, and on a phone 390 pixels wide. The helpers
//     panel and table take care of that for sections and tables.
package portal
