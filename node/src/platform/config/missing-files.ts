/** Finds files that the configuration names, but that are read only when they are first needed, perhaps weeks later. */
import { statSync } from "node:fs";
import { join } from "node:path";
import type { NodeConfig } from "../../contract/config/config-schema.ts";
import type { NotificationEntry } from "../../contract/settings/notifications.ts";

/** @returns what does not work, and what to do; `undefined` if all files exist */
export function missingFilesProblem(
  { login }: Pick<NodeConfig, "login">,
  notifications: readonly NotificationEntry[],
): string | undefined {
  const folder = login?.credentials;
  // A public client needs only the CA.
  const hasSecret = folder !== undefined && !hasContent(join(folder, "ca.crt"));
  const files = [
    { file: hasSecret ? join(folder, "client-secret") : undefined, effect: "logins have no client secret" },
    ...notifications.flatMap(({ webhookFile, email }) => [
      { file: webhookFile, effect: "the webhook gets no notifications" },
      { file: email?.serverFile, effect: "no e-mail is sent" },
    ]),
  ];
  const problems = files
    .filter(({ file }) => file !== undefined && !hasContent(file))
    .map(({ file, effect }) => `${effect}, because ${file} is missing or empty`);
  if (problems.length === 0) return undefined;
  return `${problems.join("; ")}: create each file, or the Secret or ConfigMap that provides it`;
}

function hasContent(path: string): boolean {
  try {
    return statSync(path).size > 0;
  } catch {
    return false;
  }
}
