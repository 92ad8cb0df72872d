// A site of `hr` fails for the value that the site `shop/shared` has.
import { closeAtEnd } from '../support/cleanup.js';
import { component, renderConfig, site } from '../support/render-config.js';
import { openRooted } from '../support/runtime-world.js';
import { post } from './posting.js';

const TEMPLATE = `<% const { mode } = resources.sites.find('shop', 'shared').spec;
const { token } = item.spec;
if (token && mode === 'strict') fail('spec.token', \`"\${token}" is too short for "\${mode}"\`, { value: token }); %>
<%= item.metadata.name %>
`;

async function reviewStrict(storedMode: string) {
  const reader = { ...site('pay', { token: 'swordfish' }, { namespace: 'hr' }), namespace: 'hr' };
  const config = renderConfig({ components: [component('site', TEMPLATE)] });
  const world = await openRooted({ config, objects: [site('shared', { mode: storedMode }), reader] });
  closeAtEnd(() => world.close());
  return post(world, 'shared', { mode: 'strict', edit: 1 }, { operation: 'UPDATE', oldSpec: { mode: storedMode } });
}

it("names another namespace's object and field in a denial, without its value", async () => {
  const { message } = await reviewStrict('lax');
  expect(message).toContain('breaks hr/pay: spec.token: "…" is too short for "strict"');
  expect(message).not.toContain('swordfish');
});

it("warns of another namespace's quarantine without its reason", async () => {
  expect((await reviewStrict('strict')).warnings).toEqual(['hr/pay is not served: its Events have the cause']);
});
