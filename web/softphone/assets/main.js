import { element, field } from './dom.js';
import { inEachLanguage, setLanguage, t, translatePage } from './i18n.js';
import { language, languages } from './language.js';
import { UserPage } from './user.js';
import { VisitorPage } from './visitor.js';

const linkOf = () => /^#link=([\w.-]*)/.exec(location.hash)?.[1];
const link = linkOf();

translatePage();
inEachLanguage(() => {
  field('user').placeholder = t('signin.example');
  field('search').placeholder = t('list.search');
});
for (const [code, name] of Object.entries(languages)) {
  element('language').append(Object.assign(new Option(name, code, false, code === language), { lang: code }));
}
element('language').addEventListener('change', () => setLanguage(field('language').value));

if (link === undefined) new UserPage();
else new VisitorPage(link);
addEventListener('hashchange', () => linkOf() === link || location.reload());
