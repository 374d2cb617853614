/** Decides whether the demo's objects and search results are healthy. Pure. Each problem is one line. */

/** @typedef {{type: string, status: string, reason?: string, message?: string}} Condition */
/**
 * @typedef {object} KubeObject
 * @property {string} kind
 * @property {{name: string, generation?: number}} metadata
 * @property {{
 *   phase?: string,
 *   observedGeneration?: number,
 *   lastRun?: {result: string},
 *   conditions?: Condition[],
 *   containerStatuses?: {state: {waiting?: {reason: string}}}[],
 * }} [status]
 */
/**
 * @typedef {object} SearchResult
 * @property {{collection: string, url?: string, title?: string, replay?: string, sourceNames?: string[]}[]} hits
 * @property {{name: string, status: string}[]} peers
 * @property {string[]} [indexing]
 * @property {string} [notice]
 */

/** An object stays Ready with too few copies or members. */
const MUST_BE_TRUE = new Set(["Ready", "CopiesSufficient", "MembersReady"]);

/**
 * @param {KubeObject} object a pod, or one of the operator's kinds
 * @returns {string[]}
 */
export function objectProblems({ kind, metadata, status = {} }) {
  const { phase, conditions = [], containerStatuses = [], observedGeneration = metadata.generation } = status;
  const subject = `${kind} ${metadata.name}`;
  if (kind === "Pod" && phase === "Succeeded") return [];
  const waiting = containerStatuses.find(({ state }) => state.waiting)?.state.waiting;
  if (waiting) return [`${subject} is waiting: ${waiting.reason}`];
  const failed = conditions.filter((one) => MUST_BE_TRUE.has(one.type) && one.status !== "True");
  if (failed.length > 0) return failed.map((one) => `${subject} is not ${one.type}: ${one.message || one.reason}`);
  if (kind === "SyncPolicy" && status.lastRun?.result !== "Succeeded")
    return [`${subject} has not succeeded: ${status.lastRun?.result ?? "no run has ended"}`];
  // The kubelet does not keep the generation of static pods up to date.
  const isCurrent = kind === "Pod" || observedGeneration === metadata.generation;
  return isCurrent && conditions.some(({ type }) => type === "Ready") ? [] : [`${subject} has no current status`];
}

/** The name of a copy ends with the id of its owner. @type {(hit: {collection: string}) => string} */
export const collectionOf = ({ collection }) => collection.replace(/-[0-9a-f]{8}$/, "");

/**
 * @param {SearchResult} result
 * @param {string[]} collections each must have a hit
 * @returns {string[]}
 */
export function searchProblems({ hits, peers, indexing = [], notice }, collections) {
  const missing = peers.filter(({ status }) => !["ok", "covered", "not_needed"].includes(status));
  const withoutHits = collections.filter((name) => !hits.some((hit) => collectionOf(hit) === name));
  return [
    ...missing.map(({ name, status }) => `The search lacks the archive ${name}: ${status}`),
    ...withoutHits.map((name) => `The search finds nothing in the collection ${name}`),
    ...indexing.map((name) => `The collection ${name} is still being indexed`),
    ...(notice === undefined ? [] : [notice]),
  ];
}
