/** @import { KubernetesObject } from 'rendergate' */
/** @import { Attachment, RouteFindings, RouteProblem } from './httproute-types.js' */
/** @import { Instance } from './types.js' */
import { unique } from 'rendergate';
import { condition } from './gateway-conditions.js';
import { describeProblem } from './httproute-problems.js';

const LISTED_PROBLEMS = 3;
const FALL_BACK = 'Fall Back: the last valid generation is served; see the Events';

/**
 * The argument of `status()`. A failed deployment leaves Accepted true, because tools such as external-dns would
 * otherwise withdraw a route that HAProxy still serves.
 * @param {Instance} instance
 * @param {Attachment[]} attachments
 * @param {RouteFindings} findings
 */
export function routeStatus({ item, extraContext }, attachments, { rejection, dropped, invalid, unresolved }) {
  const resolvedRefs = conditionFor(item, 'ResolvedRefs', unresolved, 'All references are resolved');
  /** @type {(message: string, partial: object | undefined) => object} */
  const variant = (message, partial) => ({
    parents: attachments.map(({ parentRef, refusal, omission }) => {
      const causes = refusal ? [refusal] : rejection;
      /** @type {object[]} */
      const conditions = [
        conditionFor(item, 'Accepted', causes, omission ? `${message}, but ${omission}` : message),
        resolvedRefs,
      ];
      if (partial && causes.length === 0) conditions.push(partial);
      return { parentRef, controllerName: extraContext.controller, conditions };
    }),
  });
  /** @param {string} message */
  const partiallyInvalid = (message) => condition(item, 'PartiallyInvalid', true, 'UnsupportedValue', message);
  const partial =
    dropped.length > 0 ? partiallyInvalid(`Dropped Rule ${dropped.join(', ')}: ${summarize(invalid)}`) : undefined;
  return {
    deployed: variant('The route is accepted', partial),
    deployFailed: variant('The route is accepted, but its deployment failed; see the log of rendergate', partial),
    // null stands for the quarantined generation. The other conditions keep the one that is served.
    renderFailed: variant('The route is accepted', { ...partiallyInvalid(FALL_BACK), observedGeneration: null }),
  };
}

/**
 * @param {KubernetesObject} item
 * @param {string} type
 * @param {RouteProblem[]} problems
 * @param {string} message Used if there is no problem.
 */
function conditionFor(item, type, problems, message) {
  const [first] = problems;
  return condition(item, type, !first, first?.reason ?? type, first ? summarize(problems) : message);
}

/** @param {RouteProblem[]} problems */
function summarize(problems) {
  const lines = unique(problems.map(describeProblem));
  const more = lines.length > LISTED_PROBLEMS ? ` (and ${lines.length - LISTED_PROBLEMS} more)` : '';
  return lines.slice(0, LISTED_PROBLEMS).join('. ') + more;
}
