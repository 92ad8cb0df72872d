import { describe, expect, it } from '@jest/globals';
import { issueCertificate } from '../../src/cluster/certificates/issue-certificate.js';
import { WebhookRegistration } from '../../src/cluster/webhook/webhook-registration.js';
import { recordingLog } from '../server/running-server.js';
import { until } from '../support/until.js';
import {
  apply,
  configuration,
  configurationOf,
  decoded,
  log,
  NAMESPACE,
  newClient,
  newTerm,
  plane,
  REGISTRATION,
  RULES,
  said,
  useCertificateWorld,
} from './setup/certificate-world.js';
import { poll } from './setup/poll.js';

useCertificateWorld();

describe('WebhookRegistration', () => {
  const CA = (): Promise<string> =>
    issueCertificate({ names: ['a'], authority: 'test', lifetimeMs: 86_400_000 }).then(({ ca }) => ca);
  const bundle = (): string => decoded(configuration().webhooks[0]?.clientConfig.caBundle);

  function newRegistration(): WebhookRegistration {
    const registration = new WebhookRegistration({ client: newClient(), ...REGISTRATION, log: recordingLog(log) });
    void registration.lead(newTerm().signal);
    return registration;
  }

  it('creates nothing, says once how to install, and fills in what is installed', async () => {
    const ca = await CA();
    const next = await CA();
    const registration = newRegistration();
    registration.trust(ca);
    await until(() => said('the webhook is not registered').length > 0);
    registration.trust(ca);
    expect(plane.kubectl(['get', 'validatingwebhookconfiguration', 'rendergate']).code).toBe(1);
    apply(configurationOf({ service: { namespace: NAMESPACE, name: 'rendergate', path: '/validate' } }));
    await poll(() => bundle() === ca);
    expect(said('the webhook is not registered')).toEqual([
      expect.objectContaining({
        problem: 'there is no ValidatingWebhookConfiguration rendergate',
        fix: 'rendergate manifests | kubectl apply -f -',
      }),
    ]);
    registration.trust(next);
    await poll(() => bundle() === next);
  });

  it('owns its three fields and no other', async () => {
    apply(configurationOf({ url: 'https://127.0.0.1:1/validate' }));
    newRegistration().trust(await CA());
    await poll(() => configuration().metadata.managedFields.some(({ manager }) => manager === 'rendergate'));
    plane.mustKubectl([
      ...['patch', 'validatingwebhookconfiguration', 'rendergate', '--type=json'],
      ...['-p', '[{"op":"replace","path":"/webhooks/0/timeoutSeconds","value":3}]'],
    ]);
    const { metadata, webhooks } = configuration();
    const own = metadata.managedFields.find(({ manager }) => manager === 'rendergate');
    expect(own).toMatchObject({ operation: 'Apply' });
    expect(own?.fieldsV1['f:webhooks']).toEqual({
      'k:{"name":"validate.rendergate.dev"}': {
        '.': {},
        'f:name': {},
        'f:clientConfig': { 'f:caBundle': {} },
        'f:rules': {},
        'f:matchConditions': expect.any(Object),
      },
    });
    expect(webhooks[0]).toMatchObject({ timeoutSeconds: 3, rules: RULES });
    expect(said('the webhook configuration was changed by another client')).toEqual([]);
  });

  it('puts back what another makes of its fields, and reports who it was', async () => {
    const ca = await CA();
    apply(configurationOf({ url: 'https://127.0.0.1:1/validate' }));
    newRegistration().trust(ca);
    await poll(() => bundle() === ca);
    const other = Buffer.from(await CA()).toString('base64');
    plane.mustKubectl([
      ...['patch', 'validatingwebhookconfiguration', 'rendergate', '--field-manager=meddler', '--type=json'],
      ...['-p', `[{"op":"replace","path":"/webhooks/0/clientConfig/caBundle","value":"${other}"}]`],
    ]);
    await poll(() => bundle() === ca);
    expect(said('the webhook configuration was changed by another client')).toEqual([
      expect.objectContaining({
        problem: expect.stringMatching(/conflict with "meddler".*clientConfig\.caBundle/),
        effect: 'its caBundle and rules are restored',
      }),
    ]);
  });

  it('says once which webhooks are missing, and keeps the others trusted', async () => {
    const registration = newRegistration();
    apply(configurationOf({ url: 'https://127.0.0.1:1/validate' }));
    for (const ca of [await CA(), await CA()]) {
      registration.trust(ca);
      await poll(() => bundle() === ca);
    }
    expect(said('the webhook configuration is incomplete')).toEqual([
      expect.objectContaining({
        problem: expect.stringContaining('has no webhook dependencies.rendergate.dev or best-effort.rendergate.dev'),
      }),
    ]);
  });

  it('takes no webhook of another name for its own', async () => {
    const entry = configurationOf({ url: 'https://127.0.0.1:1/validate' });
    apply({ ...entry, webhooks: [{ ...entry.webhooks[0], name: 'other.example.com' }] });
    newRegistration().trust(await CA());
    await until(() => said('the webhook is not registered').length > 0);
    expect(said('the webhook is not registered')[0]).toMatchObject({
      problem: 'the ValidatingWebhookConfiguration rendergate has no webhook validate.rendergate.dev',
    });
    expect(configuration().webhooks).toHaveLength(1);
  });
});
