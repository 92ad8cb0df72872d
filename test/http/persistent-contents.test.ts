import pino from 'pino';
import { HttpInputs } from '../../src/http/http-inputs.js';
import { closeAtEnd } from '../support/cleanup.js';
import { until } from '../support/until.js';
import { TextServer } from './text-server.js';

const server = await TextServer.start();
closeAtEnd(() => server.close());
const { signal } = new AbortController();
const need = (key) => ({ kind: 'http', key, url: `${server.origin}/${key}`, headers: {}, isPersistent: true });
const stored = (key) => ({ key, authority: '', text: `old ${key}` });

function open(record) {
  const [written, offered] = [[], []];
  const inputs = new HttpInputs({
    settings: { origins: { [server.origin]: { intervalMs: 10 } }, timeoutMs: 5_000, maxBytes: 1_000 },
    credentials: '',
    log: pino({ enabled: false }),
    holds: async () => true,
    onChange: (answers) => offered.push(...answers),
    store: { read: async () => record, write: (value) => written.push(value) },
  });
  closeAtEnd(() => inputs.close());
  return { inputs, written, offered };
}

it('keeps the stored URLs that a long first render has not read yet', async () => {
  const { inputs, written } = open({ contents: [stored('early'), stored('late')] });
  await inputs.provide([need('early')], signal);
  await until(() => server.log.filter((line) => line.startsWith('/early')).length > 2);
  expect(await inputs.provide([need('late')], signal)).toMatchObject([{ content: { text: 'old late' } }]);
  inputs.settled({ accepted: [], refused: [] });
  expect(written[0]).toEqual({ contents: [stored('early'), stored('late')] });
});

it('offers a refused content again after each later request', async () => {
  server.answers.set('/keys', 'new keys');
  const { inputs, offered } = open({ contents: [stored('keys')] });
  await inputs.provide([need('keys')], signal);
  for (let count = 1; count <= 5; count++) {
    await until(() => offered.length === count);
    inputs.settled({ accepted: [], refused: [{ key: 'keys', version: offered.at(-1).content.version }] });
  }
  expect(offered.map(({ content }) => content.text)).toEqual(Array(offered.length).fill('new keys'));
});

it('fetches anew if the record has an unknown format', async () => {
  server.answers.set('/other', 'text');
  const { inputs, offered } = open({ contents: 'damaged' });
  const answers = await inputs.provide([need('other')], signal);
  await until(() => [...answers, ...offered].some(({ content }) => content.text === 'text'));
  expect(answers[0].content.wasAccepted).toBeUndefined();
});
