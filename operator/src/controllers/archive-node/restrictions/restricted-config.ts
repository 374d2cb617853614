/**
 * Adds the restrictions of a spec that cannot be applied to the last configuration that was. Nothing becomes more
 * accessible that way. Pure.
 */
import { documentDigest } from "@archivestream/kube-runtime/client/digest.ts";
import { type CollectionConfig, canonicalJson, exclusionProblem, type NodeConfig } from "@archivestream/node/contract";

/** From the most open to the strictest. */
const ACCESS: readonly string[] = ["Public", "Federation", "Private"];

export function restrictedConfig(applied: NodeConfig, wanted: NodeConfig): NodeConfig {
  const { login: _login, ...others } = applied;
  const known = applied.collections.map((collection) =>
    stricter(
      collection,
      wanted.collections.find(({ name }) => name === collection.name),
    ),
  );
  // The archive may have created a collection of that name itself.
  const added = wanted.collections
    .filter((collection) => isRestricted(collection) && !known.some(({ name }) => name === collection.name))
    .map(({ name }): CollectionConfig => ({ name, access: "Private", embargoSeconds: 0, exclude: [] }));
  return { ...others, collections: [...known, ...added], ...remainingLogin(applied, wanted) };
}

/** Whether pods with another configuration could show more than these. */
export function hasRestrictions({ collections, login }: NodeConfig): boolean {
  return login !== undefined || collections.some(isRestricted);
}

/** The same for configurations that differ only in what restricts nothing. */
export function restrictionsDigest({ collections, login }: NodeConfig): string {
  return documentDigest({ collections: collections.filter(isRestricted), login: login ?? null });
}

/** The exclusions that hide nothing, as fields of the spec. */
export function invalidExclusions({ collections }: NodeConfig): readonly string[] {
  return collections.flatMap(({ exclude }, index) =>
    exclude.flatMap((text, place) => (isExclusion(text) ? [] : `spec.collections[${index}].exclude[${place}]`)),
  );
}

const isExclusion = (text: string): boolean => exclusionProblem(text) === undefined;

function isRestricted({ access, embargoSeconds, exclude }: CollectionConfig): boolean {
  return access !== "Public" || embargoSeconds > 0 || exclude.length > 0;
}

/** @param wanted - undefined if the collection was removed from the spec */
function stricter(applied: CollectionConfig, wanted: CollectionConfig | undefined): CollectionConfig {
  const { networks: before, ...others } = applied;
  const networks = before?.filter((network) => wanted?.networks?.includes(network));
  // A level of a newer release counts as the strictest.
  const access = wanted !== undefined && ACCESS.includes(wanted.access) ? wanted.access : "Private";
  const added = (wanted?.exclude ?? []).filter((text) => isExclusion(text) && !applied.exclude.includes(text));
  return {
    ...others,
    access: ACCESS.indexOf(access) > ACCESS.indexOf(applied.access) ? access : applied.access,
    embargoSeconds: Math.max(applied.embargoSeconds, wanted?.embargoSeconds ?? 0),
    exclude: [...applied.exclude, ...added],
    ...(networks === undefined ? {} : { networks }),
  };
}

/** Keeps the roles that the spec still gives to users of the same provider. */
function remainingLogin({ login }: NodeConfig, { login: wanted }: NodeConfig): Pick<NodeConfig, "login"> {
  if (login === undefined || wanted?.issuer !== login.issuer) return {};
  const given = new Set(wanted.roles.map((rule) => canonicalJson(rule)));
  const roles = login.roles.filter((rule) => given.has(canonicalJson(rule)));
  return roles.length === 0 ? {} : { login: { ...login, roles } };
}
