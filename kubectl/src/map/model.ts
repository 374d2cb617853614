/** Combines what was read from several contexts into one map. Pure. */
import { Directory, type Member, type Namespace, namespacesOf, type Reading } from "./archives.ts";
import { collectionsOf } from "./collections.ts";
import { type FederationMap, isAtRisk, isBroken, isInDoubt } from "./federation-map.ts";
import { routesOf } from "./routes.ts";

export function mapOf(readings: readonly Reading[], nowMs: number): FederationMap {
  const namespaces = namespacesOf(readings, nowMs);
  const members = namespaces.flatMap((namespace) => namespace.members);
  const directory = new Directory(members);
  const routes = namespaces.flatMap((namespace) => routesOf(namespace, directory));
  const collections = collectionsOf(namespaces, directory);
  const contexts = readings.map(({ name, unknown }) => (unknown === undefined ? { name } : { name, unknown }));
  const isComplete = members.length > 0 && contexts.every(({ unknown }) => unknown === undefined);
  const ok = isComplete && !members.some(isInDoubt) && !routes.some(isBroken) && !collections.some(isAtRisk);
  const archives = [...members.map(({ node: _node, ...archive }) => archive), ...directory.outside];
  const notes = [...readings.flatMap(contextNotes), ...twinNotes(members), ...namespaces.flatMap(omissions)];
  return { ok, contexts, archives, routes, collections, notes };
}

function contextNotes({ name, unknown, leases }: Reading): readonly string[] {
  if (unknown !== undefined) return [`Archives of ${name} are missing, or appear as outside archives.`];
  return leases === undefined ? [`The Leases of ${name} cannot be read, so a stopped operator is not noticed.`] : [];
}

function twinNotes(members: readonly Member[]): readonly string[] {
  return [...Map.groupBy(members, ({ nodeID }) => nodeID)]
    .filter(([nodeID, twins]) => nodeID !== undefined && twins.length > 1)
    .map(([, twins]) => `${twins.map(({ id }) => id).join(" and ")} have the same node id.`);
}

function omissions({ context, members, policies }: Namespace): readonly string[] {
  const archives = members.filter(({ node }) => node.status?.collectionsOmitted);
  const shortened = policies.filter(({ status }) => status?.targetsOmitted || status?.peersOmitted);
  return [
    ...archives.map(({ id }) => `The status of ${id} does not list all its collections.`),
    ...shortened.map(
      ({ metadata }) => `SyncPolicy ${context}/${metadata.namespace}/${metadata.name} does not list all its copies.`,
    ),
  ];
}
