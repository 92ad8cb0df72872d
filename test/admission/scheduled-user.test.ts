import { expect, it } from '@jest/globals';
import { renderConfig } from '../support/render-config.js';
import { openRooted } from '../support/runtime-world.js';
import { post } from './posting.js';

it('counts the service accounts of a namespace as one user, and logs the name of each', async () => {
  const world = await openRooted({ config: renderConfig({ admission: { queueLength: 3 } }) });
  const users = ['lab:a', 'lab:b', 'lab:c', 'blog:a'].map((account) => `system:serviceaccount:${account}`);

  const posted = users.map((user, at) => post(world, `site-${at}`, { line: `line ${at}` }, { user }));
  const replies = await Promise.all(posted).finally(() => world.close());

  expect(replies.map(({ allowed }) => allowed)).toEqual([true, true, false, true]);
  expect(world.records.find(({ reason }) => reason === 'queue-full')).toMatchObject({
    user: 'system:serviceaccount:lab:c',
    busyUser: 'system:serviceaccount:lab:*',
  });
});
