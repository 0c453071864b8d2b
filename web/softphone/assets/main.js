import { UserPage } from './user.js';
import { VisitorPage } from './visitor.js';

const linkOf = () => /^#link=([\w.-]*)/.exec(location.hash)?.[1];
const link = linkOf();

if (link === undefined) new UserPage();
else new VisitorPage(link);
addEventListener('hashchange', () => linkOf() === link || location.reload());
