import { httpOf } from '../../src/config/settings/http-settings.js';
import { defaultHttp } from '../../src/config/schema/schema.js';

const ISSUER = 'https://login.example.com';
const settings = { jwtProviders: { staff: { issuer: `${ISSUER}/staff` } } };

it("polls a JWT provider every 5 seconds, unless the operator has set its origin's interval", () => {
  expect(httpOf(undefined, settings)?.origins).toEqual({ [ISSUER]: { intervalMs: 5_000 } });
  const listed = { ...defaultHttp(), origins: { [ISSUER]: { interval: 300_000 } } };
  expect(httpOf(listed, settings)?.origins).toEqual({ [ISSUER]: { intervalMs: 300_000 } });
});
