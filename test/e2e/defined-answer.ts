export { eventually, until } from '../support/until.js';
