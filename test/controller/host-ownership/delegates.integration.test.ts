import { readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from '@jest/globals';
import { reviewOf, verdictOf } from '../../../bench/review-request.js';
import { copyConfig } from '../../cases/config-copy.js';
import { ingressClass } from '../../support/objects.js';
import { makeScratch } from '../../support/scratch.js';
import { startServe } from '../../support/server.js';
import { until } from '../../support/until.js';
import { delegating, SHOP, site } from './objects.js';

it('a delegate never becomes the owner, through a rename, a restart and a reinstall', async () => {
  const scratch = makeScratch();
  const [config, resources, output] = ['config', 'resources', 'output'].map((name) => scratch.folder(name));
  copyConfig(config, { values: [[['extraContext', 'hostOwnership'], { mode: 'first' }]] });
  const put = (name, object) => writeFileSync(join(resources, `${name}.json`), JSON.stringify(object));
  const owner = (name, created) => delegating(site(`shop/${name}`, created, [SHOP]), `${SHOP}/blog=blog`);
  put('class', ingressClass);
  put('owner', owner('web', 1));
  put('blog', site('blog/web', 2, [`${SHOP}/blog`]));
  let server = await startServe({ config, resources, output });
  await server.published();
  const served = () => readFileSync(join(server.current, 'paths.map'), 'utf8').match(/(?<= )[a-z]+_[a-z]+/g) ?? [];
  const serves = (...names) => until(() => served().sort().join() === names.join(), 30_000, names.join());
  const isAdmitted = async (object) =>
    verdictOf((await server.send({ path: '/validate', body: reviewOf('CREATE', object, null) })).text).allowed;
  try {
    await serves('blog_web', 'shop_web');
    put('owner', owner('storefront', 3));
    await serves('blog_web', 'shop_storefront');
    expect(await isAdmitted(site('blog/login', 4, [`${SHOP}/login`]))).toBe(false);

    await server.stop();
    rmSync(join(resources, 'owner.json'));
    server = await startServe({ config, resources, output });
    await serves();
    expect(await isAdmitted(owner('again', 5))).toBe(true);
    put('owner', owner('again', 5));
    await serves('blog_web', 'shop_again');

    rmSync(join(resources, 'blog.json'));
    await until(() => !readFileSync(join(server.current, 'host-delegates.yaml'), 'utf8').includes('host-delegate-'));
  } finally {
    await server.stop();
    scratch.remove();
  }
});
