import tseslint from 'typescript-eslint';
import { layers } from './scripts/eslint-layers.mjs';
import { ONE_STATEMENT_AT_A_TIME } from './scripts/eslint-statements.mjs';

export default tseslint.config(
  { ignores: ['dist/', 'node_modules/', 'site/.vitepress/{cache,dist}/', 'deploy/haproxy/', 'src/controller/*.d.ts'] },
  ...tseslint.configs.recommended,
  {
    rules: {
      '@typescript-eslint/no-explicit-any': 'error',
      '@typescript-eslint/no-non-null-assertion': 'error',
      '@typescript-eslint/consistent-type-imports': 'error',
      '@typescript-eslint/no-unused-vars': ['error', { argsIgnorePattern: '^_', ignoreUsingDeclarations: true }],
      'max-lines': ['error', { max: 400, skipBlankLines: true, skipComments: true }],
      eqeqeq: 'error',
      ...ONE_STATEMENT_AT_A_TIME,
    },
  },
  {
    files: ['src/**/*.ts'],
    ignores: ['src/controller/**'],
    extends: [tseslint.configs.recommendedTypeCheckedOnly],
    languageOptions: { parserOptions: { project: './tsconfig.json', tsconfigRootDir: import.meta.dirname } },
  },
  { files: ['**/*.test.ts'], rules: { 'max-lines': 'off' } },
  {
    files: ['src/controller/*/**/*.ts'],
    extends: [tseslint.configs.recommendedTypeCheckedOnly],
    languageOptions: {
      parserOptions: { project: './src/controller/tsconfig.json', tsconfigRootDir: import.meta.dirname },
    },
    rules: {
      // Features and front ends add their fields to these interfaces.
      '@typescript-eslint/no-empty-object-type': ['error', { allowInterfaces: 'always' }],
      // The type checker offers these globals, but the template compartment does not.
      'no-restricted-globals': [
        'error',
        'Date',
        'Intl',
        'Iterator',
        'Promise',
        'Proxy',
        'Reflect',
        'WeakMap',
        'WeakSet',
      ],
    },
  },
  {
    files: ['src/**'],
    plugins: { rendergate: { rules: { layers } } },
    rules: {
      'rendergate/layers': 'error',
      // The type checker and Jest accept these.
      'no-restricted-properties': [
        'error',
        { object: 'RegExp', property: 'escape', message: 'SES removes it from the render thread.' },
        { object: 'Error', property: 'isError', message: 'SES removes it from the render thread.' },
      ],
    },
  },
  {
    files: ['src/**'],
    ignores: ['src/cluster/**'],
    rules: {
      'no-restricted-imports': ['error', { name: '@kubernetes/client-node', message: 'Only src/cluster imports it.' }],
    },
  },
);
