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
