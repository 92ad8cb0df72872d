import { APPLICATION_IMAGE, forwarding, HTTP_MAPPING, LOADED_IMAGE } from '../docs/local-cluster.js';
import { TUTORIAL } from '../docs/pages.js';
import { followPage } from '../docs/transcript.js';
import { IMAGE, type Installation } from './installation.js';
import { readerShell } from './reader-shell.js';

/** Follows the tutorial from its second step, before anything is installed. This stands in for the first. */
export async function firstIngressTutorial(install: Installation, state: string): Promise<string> {
  for (const node of install.machine.nodes)
    for (const image of [LOADED_IMAGE, APPLICATION_IMAGE])
      await install.shell(`ctr -n k8s.io images tag --force ${IMAGE}:test docker.io/library/${image}`, node);
  const node = await install.kubectl('get', 'nodes', '-o=jsonpath={.items[0].status.addresses[0].address}');
  const forwarder = install.machine.client(process.execPath, forwarding(node, HTTP_MAPPING.containerPort));

  const { directory, bash } = readerShell(install, state, 'first-ingress');
  try {
    await followPage(TUTORIAL, directory, bash);
    return 'the tutorial works as printed';
  } finally {
    forwarder.stdin.end();
  }
}
