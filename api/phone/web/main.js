import { UserPage } from './user.js';

new UserPage();
