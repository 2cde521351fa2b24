import { expect, test } from 'vitest';
import type { Env } from '../../sim/index.ts';
import { type Configuration, serveConfiguration, type WriteResult } from './configuration.ts';
import { groveRules } from './rules.ts';

interface Service {
  lease(request: { epoch: number }): number | undefined;
  reserve(request: { change: string }): Configuration;
  writeConfig(request: Configuration): WriteResult;
}

test('a new epoch waits for the latest lease, although the clock was set back after it', () => {
  let earliest = 0;
  let service!: Service;
  const env = {
    disk: { load: (_: string, initial: unknown) => initial, save() {} },
    show() {},
    interval: () => ({ earliest, latest: earliest + 20 }),
    serve: (handlers: Service) => (service = handlers),
  };
  const servers = ['s0', 's1'];
  serveConfiguration(env as unknown as Env, { servers, leaseMs: 100, onReserve() {} }, groveRules);
  service.writeConfig(service.reserve({ change: 'first' }));

  earliest = 50;
  expect(service.lease({ epoch: 1 })).toBe(150);
  earliest = 40;
  service.lease({ epoch: 1 });
  earliest = 145;

  expect(service.writeConfig(service.reserve({ change: 'second' }))).toBe(5);
});
