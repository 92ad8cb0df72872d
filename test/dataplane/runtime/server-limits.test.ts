import { planBetween, type UpdatePlan } from '../../../src/dataplane/runtime/plan-update.js';

type ServerCounts = Record<string, number>;

function filesOf(counts: ServerCounts): Map<string, string> {
  const backends = Object.entries(counts).map(([name, count]) => {
    const servers = Array.from({ length: count }, (_, index) => `  server s${index} 10.0.0.1:${index + 1}\n`);
    return `backend ${name}\n${servers.join('')}`;
  });
  return new Map([['haproxy.cfg', backends.join('')]]);
}

const plan = (before: ServerCounts, after: ServerCounts): UpdatePlan => planBetween(filesOf(before), filesOf(after));
const updatedBackends = ({ commands }: UpdatePlan) => [
  ...new Set(commands.map(({ subject }) => subject.split('/')[0])),
];

test('each namespace adds 1,000 servers without a reload', () => {
  expect(plan({ shop_a: 0, blog_a: 0 }, { shop_a: 1000, blog_a: 1000 }).reload).toBeUndefined();
});

test('only the backend that exceeds the limit waits for the reload', () => {
  const before = { shop_a: 0, shop_b: 0, shop_c: 0, blog_a: 0 };
  const update = plan(before, { shop_a: 600, shop_b: 401, shop_c: 1, blog_a: 600 });
  expect(update.reload?.message).toBe('the namespace of backend shop_b adds more than 1000 servers at once');
  expect(updatedBackends(update)).toEqual(['shop_a', 'shop_c', 'blog_a']);
});

test('any number of servers is removed without a reload', () => {
  const { reload, commands } = plan({ shop_a: 2000 }, { shop_a: 0 });
  expect([reload, commands.length]).toEqual([undefined, 2000]);
});
