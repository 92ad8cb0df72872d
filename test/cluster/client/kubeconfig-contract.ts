// How a kubeconfig is read. These tests run against ApiClient and against kubectl.
import { createServer } from 'node:http';
import { delimiter } from 'node:path';
import { afterEach, beforeEach, describe, expect, it } from '@jest/globals';
import { echo, KubeconfigFixture } from './kubeconfig-fixture.js';

/** `get` requests /echo with this environment and gives the parsed answer. */
export function kubeconfigContract(get: (env: NodeJS.ProcessEnv, context?: string) => Promise<unknown>): void {
  describe('a kubeconfig', () => {
    let fixture: KubeconfigFixture;
    beforeEach(() => (fixture = new KubeconfigFixture()).start());
    afterEach(() => fixture.stop());

    /** A string is a path. */
    function request(files: readonly (object | string)[], context?: string): Promise<unknown> {
      const paths = files.map((file, at) => (typeof file === 'string' ? file : fixture.write(`config-${at}`, file)));
      return get({ HOME: fixture.scratch.path, KUBECONFIG: paths.join(delimiter) }, context);
    }
    const as = (user: object, cluster?: object): Promise<unknown> => request([fixture.config(user, cluster)]);
    const named = (name: string): object => fixture.config({ token: name }, {}, name);
    const bearer = (token: string): Record<string, string> => ({ authorization: `Bearer ${token}` });

    it('takes the current context from the first file that sets one', async () => {
      expect(await request([named('dev'), named('prod')])).toMatchObject(bearer('dev'));
      expect(await request([named('dev'), named('prod')], 'prod')).toMatchObject(bearer('prod'));
      expect(await request([{ ...named('dev'), 'current-context': '' }, named('prod')])).toMatchObject(bearer('prod'));
    });

    it('takes an entry whole from the first file that has its name', async () => {
      const first = { users: [{ name: 'main', user: { token: 'first' } }] };
      const answer = await request([first, fixture.config({ token: 'second', as: 'other' })]);
      expect(answer).toMatchObject(bearer('first'));
      expect(answer).not.toHaveProperty('impersonate-user');
    });

    it('skips missing and empty files, and incomplete entries that are not in use', async () => {
      const unused = { users: null, clusters: [{ name: 'old', cluster: {} }] };
      const files = [`${fixture.scratch.path}/missing`, '', fixture.write('empty', ''), unused, named('dev')];
      expect(await request(files)).toMatchObject(bearer('dev'));
    });

    it('is found in HOME', async () => {
      fixture.scratch.folder('.kube');
      fixture.write('.kube/config', fixture.config({ token: 'home' }, { 'certificate-authority': '../tls.crt' }));
      expect(await get({ HOME: fixture.scratch.path })).toMatchObject(bearer('home'));
    });

    it('reads tokenFile relative to the file that names it, and prefers it to token', async () => {
      fixture.scratch.folder('sub');
      fixture.write('sub/token', 'filed\n');
      const users = fixture.write('sub/config', { users: [{ name: 'dev', user: { tokenFile: 'token' } }] });
      expect(await request([users, named('dev')])).toMatchObject(bearer('filed'));
      expect(await as({ token: 'inline', tokenFile: 'sub/token' })).toMatchObject(bearer('filed'));
    });

    it('gives a client certificate or a password', async () => {
      expect(await as({ 'client-certificate': 'tls.crt', 'client-key': 'tls.key' })).toMatchObject({
        certificate: 'fixture',
      });
      expect(await as({ username: 'a', password: 'b' })).toMatchObject({ authorization: 'Basic YTpi' });
    });

    it('impersonates', async () => {
      const user = { token: 't', as: 'u', 'as-uid': '1', 'as-groups': ['a', 'b'], 'as-user-extra': { 'x/y': ['z'] } };
      expect(await as(user)).toMatchObject({
        'impersonate-user': 'u',
        'impersonate-uid': '1',
        'impersonate-group': 'a, b',
        'impersonate-extra-x%2fy': 'z',
      });
    });

    it('reaches a plain HTTP server without credentials', async () => {
      const server = `http://127.0.0.1:${await fixture.listen(createServer(echo))}`;
      expect(await as({ token: 't' }, { server })).not.toHaveProperty('authorization');
    });

    it.each([
      ['http', 'a:b@', 'Basic YTpi'],
      ['https', '', ''],
      ['socks5', '', ''],
    ])('connects through a proxy-url of %s', async (scheme, login, authorization) => {
      const cluster = { 'proxy-url': `${scheme}://${login}127.0.0.1:${await fixture.proxy(scheme)}` };
      expect(await as({ token: 't' }, cluster)).toMatchObject(bearer('t'));
      expect([...new Set(fixture.tunnels)]).toEqual([authorization]);
      await expect(as({ token: 't' }, { ...cluster, 'certificate-authority': '' })).rejects.toMatchObject({
        message: expect.stringContaining('certificate'),
      });
    });

    it.each([false, true])(
      'gives a plugin KUBERNETES_EXEC_INFO (provideClusterInfo: %s)',
      async (provideClusterInfo) => {
        const config = { audience: 'edge' };
        const extensions = [{ name: 'client.authentication.k8s.io/exec', extension: config }];
        const exec = { ...fixture.plugin({ token: 'issued' }), provideClusterInfo };
        expect(await as({ exec }, { extensions })).toMatchObject(bearer('issued'));
        const cluster = { server: fixture.server, 'certificate-authority-data': btoa(fixture.pair.cert), config };
        const spec = { interactive: false, ...(provideClusterInfo ? { cluster } : {}) };
        expect(fixture.runs).toEqual([{ apiVersion: 'client.authentication.k8s.io/v1', kind: 'ExecCredential', spec }]);
      },
    );

    it('takes a client certificate from a plugin', async () => {
      const exec = fixture.plugin({ clientCertificateData: fixture.pair.cert, clientKeyData: fixture.pair.key });
      expect(await as({ exec })).toMatchObject({ certificate: 'fixture' });
    });

    it('runs no plugin for a user with a token or a certificate', async () => {
      const exec = fixture.plugin({ token: 'issued' });
      expect(await as({ exec, token: 'own' })).toMatchObject(bearer('own'));
      await as({ exec, 'client-certificate': 'tls.crt', 'client-key': 'tls.key' });
      expect(fixture.runs).toEqual([]);
    });
  });
}
