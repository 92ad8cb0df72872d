# The base images and the conformance suites are the versions in docs/reference/support.md, so they change with that page.
version: 2
updates:
  - package-ecosystem: npm
    directories: [/, /site]
    schedule:
      interval: weekly
    cooldown:
      default-days: 7
    groups:
      npm:
        update-types: [minor, patch]
    ignore:
      # The types are those of the oldest supported Node.js.
      - dependency-name: '@types/node'
        update-types: ['version-update:semver-major']
      # These major versions need Node.js 22, and the package runs on 20.19. The client depends on that undici.
      - { dependency-name: '@kubernetes/client-node', versions: ['>=2'] }
      - { dependency-name: commander, versions: ['>=15'] }
      - { dependency-name: fast-check, versions: ['>=5'] }
      - { dependency-name: p-queue, versions: ['>=10'] }
      - { dependency-name: undici, versions: ['>=8'] }

  - package-ecosystem: github-actions
    directories: [/, /.github/actions/prepare]
    schedule:
      interval: monthly
    cooldown:
      default-days: 7
    groups:
      actions:
        patterns: ['*']

  - package-ecosystem: gomod
    directories: [/test/e2e/flux-apply, /test/http3/client, /test/tracing/collector]
    schedule:
      interval: monthly
    cooldown:
      default-days: 7
    groups:
      test-programs:
        patterns: ['*']
