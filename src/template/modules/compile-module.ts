import { posix } from 'node:path';
import {
  type AnyNode,
  type ExportNamedDeclaration,
  type ImportDeclaration,
  parse,
  type Program,
  type VariableDeclarator,
} from 'acorn';
import { excerptOf } from '../../config/mistakes/excerpt.js';
import type { TemplateSource } from '../../config/render-config.js';
import { placeOf } from '../../config/code/templates.js';
import { BOUND_GLOBALS } from '../allowed-globals.js';
import { type CompiledTemplate, type ModuleImport, sourceUrl } from '../compiled-template.js';
import { TemplateCompileError } from '../faults.js';
import { blank, type Reject, rejectForbidden, rejectMarks, rejectSyntax, visit } from '../syntax.js';
import { checkConstant, statefulReason } from './constant-values.js';
import { eraseTypes } from './erase-types.js';
import { importDeclarations, nameOf, readImport } from './imports.js';

/** Prefix of the names in generated code. */
const RESERVED = '__module';

/**
 * Turns an ES module into a function that returns its exports, with the same line numbers. Every top-level name becomes a
 * constant that is deeply frozen before any code can read it, so one evaluation can serve all instances.
 * Throws TemplateCompileError.
 */
export function compileModule(source: TemplateSource): CompiledTemplate {
  return new ModuleCompiler(source).compile();
}

class ModuleCompiler {
  /** The source with types, comments and module syntax blanked out. */
  #code: string;
  /** In source order. */
  readonly #insertions: [offset: number, text: string][] = [];
  readonly #imports: ModuleImport[] = [];
  readonly #functions: string[] = [];
  /** Local names by exported name. */
  readonly #exports = new Map<string, string>();

  constructor(private readonly source: TemplateSource) {
    this.#code = source.text;
  }

  compile(): CompiledTemplate {
    if (this.source.language === 'typescript') this.#code = eraseTypes(this.#code, this.#reject);
    const tree = this.#parse();
    visit(tree, (node) => {
      rejectForbidden(node, 'module', this.#reject);
      if (node.type === 'Identifier' && node.name.startsWith(RESERVED))
        this.#reject(node.start, `names that start with ${RESERVED} are reserved`);
    });
    for (const node of tree.body) this.#statement(node);
    rejectMarks(this.#code, this.#reject);
    const program = this.#program();
    return {
      source: this.source,
      program,
      tags: [],
      readsContext: false,
      misplaced: {},
      imports: this.#imports,
      exports: [...this.#exports.keys()],
    };
  }

  #parse(): Program {
    try {
      return parse(this.#code, {
        ecmaVersion: 2022,
        sourceType: 'module',
        // SES would reject the type imports of JSDoc.
        onComment: (_isBlock, _text, start, end) => (this.#code = blank(this.#code, start, end, ' ')),
      });
    } catch (error) {
      return rejectSyntax(error, this.#reject);
    }
  }

  /** Returns the names that the statement declares. */
  #statement(node: AnyNode): readonly string[] {
    switch (node.type) {
      case 'EmptyStatement':
        return [];
      case 'ImportDeclaration':
        this.#import(node);
        return [];
      case 'ExportNamedDeclaration':
        this.#export(node);
        return [];
      case 'ExportDefaultDeclaration':
      case 'ExportAllDeclaration':
        return this.#reject(node.start, 'only named exports are supported, such as export function name() {}');
      case 'FunctionDeclaration':
        if (node.id === null) return [];
        // The name of a declared function is assignable, so it is hidden behind a constant.
        this.#insertions.push([node.id.start, `${RESERVED}_`]);
        this.#functions.push(node.id.name);
        return [node.id.name];
      case 'VariableDeclaration':
        if (node.kind !== 'const') this.#reject(node.start, statefulReason(node.kind, 'use const'));
        return node.declarations.map((declarator) => this.#constant(declarator));
      default:
        return this.#reject(node.start, statefulReason(node.type === 'ClassDeclaration' ? 'a class' : 'a statement'));
    }
  }

  #import(node: ImportDeclaration): void {
    const { name, text } = this.source;
    if (!this.#namesOnlyTypes(node))
      this.#imports.push(readImport(node, placeOf(text, node.start), this.#reject, posix.dirname(name)));
    this.#code = blank(this.#code, node.start, node.end, ';');
  }

  /** Erasing leaves `import {} from 'x'` of `import { type A } from 'x'`, and `x` need not be a module. */
  #namesOnlyTypes({ specifiers }: { readonly specifiers: readonly unknown[] }): boolean {
    return this.source.language === 'typescript' && specifiers.length === 0;
  }

  #export({ start, end, source, declaration, specifiers }: ExportNamedDeclaration): void {
    if (source && !this.#namesOnlyTypes({ specifiers }))
      this.#reject(start, 'export ... from is not supported; import the names, then export them');
    this.#code = blank(this.#code, start, declaration?.start ?? end, ';');
    for (const name of declaration ? this.#statement(declaration) : []) this.#exports.set(name, name);
    for (const { exported, local } of specifiers) this.#exports.set(nameOf(exported), nameOf(local));
  }

  #constant({ id, init }: VariableDeclarator): string {
    if (id.type !== 'Identifier' || !init)
      return this.#reject(id.start, statefulReason('destructuring', 'declare one name at a time'));
    checkConstant(init, this.#reject);
    this.#insertions.push([init.start, '__moduleFreeze('], [init.end, ')']);
    return id.name;
  }

  #program(): string {
    const exports = [...this.#exports].map(([name, local]) => `[${JSON.stringify(name)}]:${local}`);
    return [
      `(function(){"use strict";const {__modules,__moduleFreeze,${BOUND_GLOBALS.join(',')}}=arguments[0];`,
      // Top-level arrow functions capture `arguments`.
      'return(function(){__moduleFreeze(arguments);',
      importDeclarations(this.#imports),
      ...this.#functions.map((name) => `const ${name}=__moduleFreeze(${RESERVED}_${name});`),
      this.#insertions.reduceRight((code, [at, text]) => code.slice(0, at) + text + code.slice(at), this.#code),
      `\n;return __moduleFreeze({__proto__:null,${exports.join(',')}});})();})`,
      `\n//# sourceURL=${sourceUrl(this.source)}`,
    ].join('');
  }

  readonly #reject: Reject = (offset, reason) => {
    const { name, file, text, firstLine } = this.source;
    const { line, column } = placeOf(text, offset);
    const place = { template: name, file, line: line + firstLine - 1, column };
    throw new TemplateCompileError(place, reason, excerptOf(text, line, firstLine));
  };
}
