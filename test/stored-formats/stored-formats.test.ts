// What a release stored opens whole in every later one. README.md describes the fixtures.
import { createPublicKey, X509Certificate } from 'node:crypto';
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it } from '@jest/globals';
import { pino } from 'pino';
import { parse } from 'yaml';
import { AcceptedConfig } from '../../src/app/accepted/accepted-config.js';
import { loadCheckedConfig, parseCheckedObject } from '../../src/app/load.js';
import { quarantineBeside, quarantineInCluster } from '../../src/app/quarantine-store.js';
import { openRecord } from '../../src/app/startup/open-record.js';
import { createHaproxyChecker } from '../../src/check/haproxy-checker.js';
import { isOurs } from '../../src/cluster/apply/applied-object.js';
import { OwnedSet } from '../../src/cluster/apply/owned-set.js';
import { checkPair } from '../../src/cluster/certificates/certificate-pair.js';
import { contentOf, expiryOf, ownerOf, validUntil } from '../../src/cluster/certificates/tls-secret.js';
import { fallbackDirectory, fallbackSecret } from '../../src/dataplane/fallback/fallback.js';
import { OccurrenceDecoder } from '../../src/dataplane/follow/occurrence-decoder.js';
import { SecretSource } from '../../src/dataplane/follow/secret-source.js';
import { heartbeatSecret, parseHeartbeat } from '../../src/dataplane/publish/heartbeat.js';
import { publicationOf } from '../../src/dataplane/publish/publication.js';
import { createPublisher } from '../../src/dataplane/publish/publish-directory.js';
import * as credentials from '../../src/dataplane/stream/credentials.js';
import { PersistentContents } from '../../src/http/persistent-contents.js';
import { verdictIn } from '../../src/render/protocol/objects.js';
import { Install } from '../../src/tools/live/install.js';
import { readReports } from '../../src/tools/live/reports.js';
import { recentDenials } from '../../src/tools/status/denials.js';
import { openCluster, shippedWith, stored } from '../controller/cluster.js';
import { gatewayClass } from '../controller/gateway-objects.js';
import { FIRST, site } from '../controller/host-ownership/objects.js';
import { ingress } from '../e2e/shop.js';
import { closeAtEnd } from '../support/cleanup.js';
import { filesIn } from '../support/files-in.js';
import { ingressClass } from '../support/objects.js';
import { openRooted } from '../support/runtime-world.js';
import { makeScratch } from '../support/scratch.js';
import { until } from '../support/until.js';
import { Fixture } from './fixture.js';

const PUBLISHED = 'rendergate-published';
const HOSTS = ['quarantined', 'secure', 'stored'].map((name) => `${name}.example.com`);
const log = pino({ enabled: false });
const leaderTasks = { eachTerm: () => undefined };
const { signal } = new AbortController();

/** Reads published Secrets as a follower does. */
async function publishedIn(fixture: Fixture, secret: string) {
  const source = new SecretSource({ client: await fixture.client(), namespace: PUBLISHED, secret, log }, () => {});
  closeAtEnd(() => source.reflector.close());
  source.reflector.start();
  await until(() => source.exists);
  const index = source.newest();
  const publication = await new OccurrenceDecoder((digest) => source.part(digest, signal)).decode(index);
  const directory = makeScratch().path;
  await createPublisher({ directory }).publish(publication, index.occurrence);
  return { index, files: filesIn(join(directory, 'current')) };
}

function expectWholeOutput(files: Readonly<Record<string, string>>): void {
  expect(files['hosts.map']).toBe(HOSTS.map((host) => `${host} ${host}\n`).join(''));
  expect(files['haproxy.cfg']).toMatch(/^backend shop_quarantined_web_80$[^]* 192\.0\.2\.10:8080/m);
  expect(files['large.txt'] === 'large file\n'.repeat(75_000)).toBe(true);
  const pem = files['certs/shop_secure.pem'];
  expect(checkPair({ cert: pem, key: pem })).toEqual({ kind: 'ok' });
  expect(new X509Certificate(pem).subjectAltName).toBe('DNS:secure.example.com');
}

/** The record in a Secret, or without a client in the output directory. */
function recordOf(name: string, { client = undefined, output = '' }) {
  const flags = { output, leaderElect: true, publishSecret: { namespace: PUBLISHED, name: PUBLISHED } };
  return openRecord(name, name, { flags, client, leaderTasks, log });
}

async function quarantineIn(fixture: Fixture) {
  return (await quarantineInCluster('rendergate', await fixture.client(), leaderTasks, log)).read();
}

/** Starts a server on the directory. The Ingress is still refused, and only the record has its earlier host. */
async function expectServedFromQuarantine(output: string): Promise<void> {
  const config = shippedWith();
  const checker = createHaproxyChecker({ settings: config.check });
  closeAtEnd(() => checker.close());
  const annotations = { 'rendergate.dev/timeout-server': '5 parsecs' };
  const objects = [ingressClass, ingress('quarantined', { host: 'edited.example.com', annotations })].map(stored);
  const world = await openRooted({ config, objects, checker, output });
  closeAtEnd(() => world.close());
  await world.runtime.coordinator.settled();

  expect(world.runtime.coordinator.quarantined).toMatchObject([{ name: 'quarantined', servedOld: true }]);
  const hosts = filesIn(join(output, 'current'))['hosts.map'];
  expect(hosts).toContain('quarantined.example.com');
  expect(hosts).not.toContain('edited.example.com');
}

/** The large configuration of the fixtures has one module, and one template that imports it. */
function expectLargeConfig({ modules, outputs }): void {
  const code = `export const TEAM = 'payments';\nconst PADDING = "${'padding.'.repeat(135_000)}";\n`;
  expect(modules.find(({ name }) => name === 'teams').source.text === code).toBe(true);
  expect(outputs.find(({ name }) => name === 'teams.txt').content.template.text).toBe(
    "<% import { TEAM } from 'teams'; %>\nteam <%= TEAM %>\n",
  );
}

describe('version 1', () => {
  const fixture = new Fixture(1);

  it('the output directory is taken over, and its releases stay', async () => {
    const directory = fixture.outputDirectory();
    const publisher = createPublisher({ directory });
    const before = await publisher.current();

    await publisher.publish(publicationOf([{ name: 'haproxy.cfg', text: 'new', sensitive: false }]), 'new');
    await publisher.tidy();

    expectWholeOutput(filesIn(before));
    expect(filesIn(join(directory, 'current'))).toEqual({ 'haproxy.cfg': 'new' });
  });

  it('the revision in quarantine.json is served', () => expectServedFromQuarantine(fixture.outputDirectory()));

  it('the revision in the quarantine Secret is served', async () => {
    const record = await quarantineIn(fixture);
    expect(record.entries.map(verdictIn)).toEqual([{ evidence: [] }]);
    const output = makeScratch().path;
    writeFileSync(join(output, 'quarantine.json'), JSON.stringify(record));
    await expectServedFromQuarantine(output);
  });

  it('the published Secrets, which are split at any byte, give the whole output', async () => {
    const { index, files } = await publishedIn(fixture, PUBLISHED);
    expect(index).toMatchObject({ aligned: false, parts: { length: 2 } });
    expectWholeOutput(files);
  });

  it("the TLS Secret has the webhook's certificate, its key and its CA", () => {
    const secret = fixture.object('Secret', 'rendergate-tls');
    const { pair, bundle } = contentOf(secret);
    expect(ownerOf(secret)).toBe('rendergate');
    expect(validUntil(pair, bundle)).toBe(expiryOf(pair.cert));
    expect(new X509Certificate(pair.cert).subjectAltName).toContain('DNS:rendergate.rendergate.svc,');
  });

  it('rendergate-applied lists the objects to prune', async () => {
    const { objects } = await new OwnedSet({ client: await fixture.client(), namespace: 'rendergate' }).read(signal);
    expect(Object.fromEntries(objects)).toEqual({
      'v1 configmaps shop quarantined': 'a8096605-7285-4777-8d77-a770f677af71',
      'v1 configmaps shop secure': '0dfed0f3-c0f5-45b6-a182-53e5a528121a',
      'v1 configmaps shop stored': '1c3f9e40-9b91-47d5-8015-13f51cd03805',
    });
  });
});

describe('version 2', () => {
  const fixture = new Fixture(2);

  it.each([
    ['publication', PUBLISHED],
    ['fallback', fallbackSecret(PUBLISHED)],
  ])('the split parts of the %s give the whole output', async (_, secret) => {
    const { index, files } = await publishedIn(fixture, secret);
    expect(index).toMatchObject({ aligned: true, parts: { length: 4 } });
    expectWholeOutput(files);
  });

  it('the fallback is found in the output directory', async () => {
    const directory = fallbackDirectory(fixture.outputDirectory());
    expectWholeOutput(filesIn(await createPublisher({ directory }).current()));
  });

  it('a Gateway keeps its Service and its Pod port', async () => {
    const service = fixture.object('Service');
    const output = makeScratch().path;
    const owner = { ...stored(fixture.object('ConfigMap', 'rendergate-gateways')), alias: 'controller.gatewayOwner' };
    const gateway = { podPorts: { min: 27_000, max: 27_996 }, service: { selector: { app: 'haproxy' } } };
    const cluster = await openCluster([gatewayClass, owner, fixture.object('Gateway')], { gateway }, undefined, output);
    const rendered = () => parse(readFileSync(join(output, 'current/gateway-services.yaml'), 'utf8'));
    expect(rendered().spec.ports[0].targetPort).not.toBe(27_214);

    await cluster.store({ ...stored(service), alias: 'controller.gatewayServices' });

    expect(isOurs(service, 'rendergate')).toBe(true);
    expect(rendered()).toMatchObject({
      metadata: { name: service.metadata.name, ownerReferences: service.metadata.ownerReferences },
      spec: { ports: [{ port: 80, targetPort: 27_214 }] },
    });
  });
});

describe('version 3', () => {
  const fixture = new Fixture(3);

  it('the accepted configuration in the Secret has its settings and its snippet', async () => {
    const record = await recordOf('accepted-config', { client: await fixture.client() });
    const { config } = await new AcceptedConfig(record, log).load();
    expect(config.extraContext).toMatchObject({ defaults: { 'timeout server': '77s' } });
    expect(config.snippets.find(({ name }) => name === 'extra-frontend').template.text).toBe(
      '  http-response set-header X-Stored yes\n',
    );
  });

  it("the accepted configuration in the output directory, a copy of that release's templates, still renders", async () => {
    const record = await recordOf('accepted-config', { output: fixture.outputDirectory() });
    const { config } = await new AcceptedConfig(record, log).load();
    const output = makeScratch().path;
    const world = await openRooted({ config, objects: [ingressClass, ingress('web')].map(stored), output });
    closeAtEnd(() => world.close());
    expect(filesIn(join(output, 'current'))['paths.map']).toBe('web.example.com/ shop_web_web_80\n');
  });

  it('the quarantine has its verdict, in the Secret and in the output directory', async () => {
    const output = fixture.outputDirectory();
    for (const { entries } of [await quarantineIn(fixture), quarantineBeside(output, log).read()]) {
      expect(entries.map(verdictIn)).toMatchObject([
        {
          checker: expect.stringContaining('2.6.12'),
          evidence: [{ instance: expect.stringContaining('quarantined'), digest: expect.stringMatching(/^\w{64}$/) }],
        },
      ]);
    }
    await expectServedFromQuarantine(output);
  });

  it('the default certificate is served', async () => {
    const secret = fixture.object('Secret', 'rendergate-default-tls');
    const cluster = await openCluster([secret], { defaultCertificate: 'rendergate/rendergate-default-tls' });
    const files = [...(await cluster.files()).values()];
    const { cert, key } = contentOf(secret).pair;
    expect(ownerOf(secret)).toBe('rendergate');
    expect(files.filter((text) => text.includes(cert.trim()) && text.includes(key.trim()))).toHaveLength(1);
  });

  it('gzipped templates in the ConfigMap are read', () => {
    const { binaryData } = fixture.object('ConfigMap', 'rendergate-config');
    expect(Object.values(binaryData)).toEqual([expect.stringMatching(/^H4s/), expect.stringMatching(/^H4s/)]);
    expectLargeConfig(loadCheckedConfig(fixture.mountedConfig()));
  });
});

describe('version 4', () => {
  const fixture = new Fixture(4);

  it('the heartbeat has its time, and confirms no publication', () => {
    expect(parseHeartbeat(fixture.object('Secret', heartbeatSecret(PUBLISHED)))).toEqual({
      time: Date.parse('2027-01-08T07:04:45.361Z'),
      digest: '',
      ageMs: 0,
    });
  });

  it('the Event of a denial is listed', async () => {
    expect(await recentDenials(new Install(await fixture.client(), 'rendergate'))).toEqual([
      {
        time: fixture.object('Event').eventTime,
        count: 1,
        user: 'jane@example.com',
        operation: 'CREATE',
        object: 'Ingress shop/bad',
        message: expect.stringContaining("unexpected character ' ' in 'timeout server'"),
      },
    ]);
  });
});

describe('version 5', () => {
  const fixture = new Fixture(5);

  it('the RouteReports have the routes, the traffic and the denials', async () => {
    const client = await fixture.client();
    const all = await readReports(client, 'rendergate', undefined);
    const shop = await readReports(client, 'rendergate', 'shop');

    expect([all.version, all.gaps, shop.gaps]).toEqual(['0.4.0', new Set(), new Set()]);
    const routes = all.parts.flatMap(({ namespace, objects }) =>
      objects.flatMap(({ name, routes }) =>
        routes.map(({ match }) => `${namespace}/${name} ${match.host}${match.path}`),
      ),
    );
    expect(routes.sort()).toEqual([
      'blog/delegate store.example.com/blog',
      'shop/api api.example.com/',
      'shop/owner store.example.com/',
      ...HOSTS.map((host) => `shop/${host.split('.')[0]} ${host}/`),
    ]);
    expect(JSON.stringify(shop.parts.map((part) => part.traffic()))).toContain('shop_api_web_80');
    expect(shop.denials).toMatchObject([{ user: 'jane@example.com', object: 'Ingress shop/bad' }]);
  });

  it('a recorded delegate does not become the owner of its host', async () => {
    const record = { ...stored(fixture.object('ConfigMap', 'host-delegate-')), alias: 'controller.hostDelegates' };
    const delegate = site('blog/delegate', 1, ['store.example.com/blog']);
    const pathsWith = async (...more: object[]) =>
      (await (await openCluster([ingressClass, delegate, ...more], FIRST)).files()).get('paths.map');

    expect(await pathsWith()).toContain('blog_delegate');
    expect(await pathsWith(record)).not.toContain('blog_delegate');
  });

  it("the contents of URLs have a provider's keys", async () => {
    const contents = new PersistentContents(await recordOf('url-contents', { client: await fixture.client() }));
    await contents.load(signal);

    const { keys } = JSON.parse(contents.textOf({ url: 'http://127.0.0.1:21099/keys', headers: {} }));

    expect(keys).toMatchObject([{ kid: 'test-key', alg: 'ES256' }]);
    expect(createPublicKey({ key: keys[0], format: 'jwk' }).asymmetricKeyType).toBe('ec');
  });

  it('a gzipped module in a RenderConfig is read', () => {
    const object = fixture.object('RenderConfig');
    expect(object.spec.modules.teams.compressedCode).toMatch(/^H4s/);
    expectLargeConfig(parseCheckedObject(object));
  });
});

describe('version 6', () => {
  const fixture = new Fixture(6);

  it("the stream's credentials are complete, and each end trusts the other", () => {
    const secret = fixture.object('Secret', 'rendergate-stream');
    const generations = credentials.parseGenerations(credentials.credentialsText(secret));
    const access = credentials.parseAccess(
      credentials.credentialsText(fixture.object('Secret', credentials.accessSecret(PUBLISHED))),
    );
    const server = credentials.tlsOf(generations, 'server');

    expect(access).toEqual({
      addresses: ['127.0.0.1:21061', 'rendergate-servers.rendergate.svc:8444'],
      tls: credentials.tlsOf(generations, 'follower'),
    });
    expect(validUntil(server, [access.tls.ca])).toBe(expiryOf(server.cert));
    expect(validUntil(access.tls, [server.ca])).toBe(expiryOf(access.tls.cert));
    const fields = Object.entries(credentials.fieldsOf(generations)).map(([field, text]) => [field, btoa(text)]);
    expect(Object.fromEntries(fields)).toEqual(secret.data);
  });

  it('the heartbeat names a publication', () => {
    expect(parseHeartbeat(fixture.object('Secret', heartbeatSecret(PUBLISHED)))).toEqual({
      time: Date.parse('2027-01-08T07:05:00.174Z'),
      digest: 'dcf9dbb27070d958ac6f4db9346465de70849ecb844db156e8200a8fbca0aace',
      ageMs: 0,
    });
  });

  it('a module in a RenderConfig that is compressed with Brotli is read', () => {
    const object = fixture.object('RenderConfig');
    expect(object.spec.modules.teams.compressedCode).not.toMatch(/^H4s/);
    expectLargeConfig(parseCheckedObject(object));
  });
});

describe('version 7', () => {
  const fixture = new Fixture(7);

  it('the archive in the ConfigMap is read', () => {
    expect(Object.keys(fixture.object('ConfigMap').binaryData)).toEqual(['templates.json.br']);
    expectLargeConfig(loadCheckedConfig(fixture.mountedConfig()));
  });

  it('the archive in a RenderConfig is read', () => {
    const object = fixture.object('RenderConfig');
    expect(object.spec).toHaveProperty('moduleArchive');
    expectLargeConfig(parseCheckedObject(object));
  });
});

describe('version 8', () => {
  const fixture = new Fixture(8);

  it('the adopted hosts stay shared, and admit no other namespace', async () => {
    const records = ['adopted-hosts', 'rendergate-hosts'].map((name) => ({
      ...stored(fixture.object('ConfigMap', name)),
      alias: 'controller.hostDelegates',
    }));
    const sites = ['shop', 'login', 'blog'].map((name, at) => site(`${name}/web`, at, [`store.example.com/${name}`]));
    const paths = (await (await openCluster([ingressClass, ...records, ...sites])).files()).get('paths.map');

    expect(paths.match(/\w+(?=_web_web_80)/g).sort()).toEqual(['login', 'shop']);
  });

  it('rendergate-applied lists them', async () => {
    const { objects } = await new OwnedSet({ client: await fixture.client(), namespace: 'rendergate' }).read(signal);
    expect([...objects.keys()]).toEqual(['v1 configmaps rendergate adopted-hosts']);
  });
});
