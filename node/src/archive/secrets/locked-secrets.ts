/** Names the secrets that no key of this archive opens, as after a restore without the identity. */
import type { Settings } from "../settings/settings.ts";
import { SECRET_STATES } from "./secret-states.ts";
import type { SecretStore } from "./secret-store.ts";

/** @returns `undefined` if all secrets that are in use can be opened */
export function lockedSecretsMessage(secrets: SecretStore, settings: Pick<Settings, "entries">): string | undefined {
  const names = SECRET_STATES.flatMap(({ secret: kind, usedBy }) => {
    const ids = secrets.list(kind).flatMap((secret) => (secrets.open(secret) === undefined ? secret.id : []));
    if (usedBy === undefined) return ids.map((id) => `${kind} "${id}"`);
    const users = settings.entries(usedBy).filter(({ value }) => ids.some((id) => JSON.stringify(value).includes(id)));
    return users.map(({ key }) => `${kind} "${key}"`);
  });
  if (names.length === 0) return undefined;
  return `these secrets were encrypted with a key that the archive does not have, and must be entered again: ${names.join(", ")}`;
}
