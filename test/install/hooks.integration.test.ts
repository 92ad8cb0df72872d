// The hooks that Helm renders when it reads a cluster. test/e2e/helm-answer.test.ts runs them.
import { execFileSync } from 'node:child_process';
import { cpSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it } from '@jest/globals';
import { loadAll } from 'js-yaml';
import { CHART } from '../../src/install/chart-files.js';
import { findAssets } from '../e2e/setup/assets.js';
import { makeScratch } from '../support/scratch.js';

const helm = process.env['HELM'] ?? findAssets()?.helm;
const LOG_POLICY = 'helm.sh/hook-output-log-policy';
/** Helm keeps the definition of the file whose name sorts first. */
const WITH_CLUSTER = '{{- define "rendergate.hasCluster" }}true{{ end }}';
/** What Helm's library reports, unless the build of the program helm has set a commit. */
const AS_LIBRARY = `{{- define "rendergate.hasCluster" }}
{{- $_ := set . "Capabilities" (dict "HelmVersion" (dict "GitCommit" "") "APIVersions" .Capabilities.APIVersions) }}true{{ end }}`;

function hooksOf(definition: string, ...flags: string[]) {
  const chart = makeScratch().path;
  cpSync(CHART, chart, { recursive: true });
  writeFileSync(join(chart, 'templates/_a.tpl'), definition);
  const values = '--set=image.tag=new,extraContext.routeMetrics=true';
  const text = execFileSync(helm, ['template', chart, '--kube-version=1.30.0', values, ...flags], { encoding: 'utf8' });
  return loadAll(text).filter((object) => object?.metadata.annotations?.['helm.sh/hook']);
}

function runningOf(definition: string, ...flags: string[]) {
  const running = hooksOf(definition, ...flags).filter(({ kind }) => kind === 'Pod' || kind === 'Job');
  expect(running.map(({ metadata }) => metadata.name).sort()).toEqual([
    'rendergate-config-test',
    'rendergate-upgrade-check',
    'rendergate-wait',
  ]);
  return running;
}

const podOf = (hook) => hook.spec.template ?? hook;

(helm === undefined ? describe.skip : describe)("Helm's hooks", () => {
  it('have their logs printed by the program helm, whether or not the cluster has Flux', () => {
    const hooks = runningOf(WITH_CLUSTER, '--api-versions=helm.toolkit.fluxcd.io/v2');

    expect(hooks).toEqual(runningOf(WITH_CLUSTER));
    for (const { metadata } of hooks) expect(metadata.annotations[LOG_POLICY]).toContain('hook-failed');
  });

  it('ask a program that embeds Helm for no log, and keep their whole report in it', () => {
    for (const hook of runningOf(AS_LIBRARY)) {
      expect(hook.metadata.annotations[LOG_POLICY]).toBeUndefined();
      expect(podOf(hook).spec.containers[0].args).not.toContain('--one-line');
    }
  });

  it('end by deadlines that follow hookTimeoutSeconds', () => {
    for (const hook of runningOf(WITH_CLUSTER, '--set=hookTimeoutSeconds=1000')) {
      expect(podOf(hook).spec.containers[0].args.slice(0, 3)).toEqual(['hook', '--timeout', '1000']);
      expect(hook.spec.activeDeadlineSeconds).toBe(1360);
    }
  });

  it('may reach the API server and the health ports in a namespace that denies by default', () => {
    const hooks = hooksOf(WITH_CLUSTER, '--set=server.ports.health=9081,networkPolicy.apiServerPorts={7443}');
    const { spec } = hooks.find(({ kind }) => kind === 'NetworkPolicy');

    expect(podOf(hooks.find(({ kind }) => kind === 'Job')).metadata.labels).toMatchObject(spec.podSelector.matchLabels);
    expect(spec.egress).toContainEqual({ ports: [7443, 9081, 8081].map((port) => ({ port, protocol: 'TCP' })) });
  });

  it.each(['waitForProxies=false', 'renderConfig=own'])('do not wait with %s', (value) => {
    expect(JSON.stringify(hooksOf(WITH_CLUSTER, `--set=${value}`))).not.toContain('rendergate-wait');
  });
});
