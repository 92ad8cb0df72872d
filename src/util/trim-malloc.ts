// glibc returns only the top of its heap by itself, so the buffers of a start or a full check stay resident below it.

let trim: (() => void) | undefined;

/** Gives back the free pages of malloc, for the whole process. Does nothing without glibc or `node:ffi`. */
export function trimMalloc(): void {
  trim ??= findTrim();
  trim();
}

function findTrim(): () => void {
  // eslint-disable-next-line @typescript-eslint/unbound-method
  const { emitWarning } = process;
  // Node would write a line that is not JSON into the log, to say that the module is experimental.
  process.emitWarning = () => undefined;
  try {
    const { dlopen } = process.getBuiltinModule('node:ffi');
    const { functions } = dlopen(null, { malloc_trim: { arguments: ['u64'], return: 'i32' } });
    return () => void functions.malloc_trim(0n);
  } catch {
    return () => undefined;
  } finally {
    process.emitWarning = emitWarning;
  }
}
