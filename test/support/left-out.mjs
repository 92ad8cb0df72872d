import { endToEndNote } from '../../dist/test/e2e/setup/assets.js';

/** Says after the summary, where it is seen, which tests jest.config.js has left out. */
export default class LeftOut {
  onRunComplete() {
    process.stderr.write(`\n${endToEndNote()}\n`);
    if (process.env.RENDERGATE_INTEGRATION !== '1')
      process.stderr.write('`npm run test:integration` runs the suites that start many processes\n');
  }
}
