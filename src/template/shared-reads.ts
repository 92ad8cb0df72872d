import type { TemplateIo } from './template-io.js';

/** The functions of `shared` that read publications. @param io That of the template which is running. */
export function sharedReads(io: () => TemplateIo): Record<string, (...given: unknown[]) => unknown> {
  return {
    select: (group, cell, key) => io().select(String(group), String(cell), String(key)),
    selectValues: (group, cell) => io().selectValues(String(group), String(cell)),
    count: (group, cell) => io().count(String(group), String(cell)),
    exceeds: (group, cell, limit) => io().exceeds(String(group), String(cell), Number(limit)),
    selects: (group, cell, key, text) => io().selects(String(group), String(cell), String(key), String(text)),
  };
}
