import * as z from 'zod';
import { hintFor } from '../config/mistakes/diagnostics.js';

/** Unlike strictObject, this reports each unknown field at its own path. */
export function knownFields<Shape extends z.ZodRawShape>(
  shape: Shape,
): z.ZodObject<Shape, z.core.$catchall<z.ZodType>> {
  return z.object(shape).catchall(
    z.custom(() => false, {
      error: ({ path }) => `unknown field${hintFor(String(path?.at(-1)), Object.keys(shape))}`,
    }),
  );
}
