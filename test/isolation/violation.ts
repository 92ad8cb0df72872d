export type Property =
  | 'routing'
  | 'access'
  | 'ownership'
  | 'sharing'
  | 'classes'
  | 'admission'
  | 'publishing'
  | 'reloads'
  | 'gateway-service'
  | 'reporting'
  | 'headers'
  | 'internals'
  | 'availability'
  | 'coverage';

/** rendergate broke a property. Any other error is a failure of the test itself. */
export class Violation extends Error {
  constructor(
    readonly property: Property,
    message: string,
  ) {
    super(message);
  }
}
