/** Declares every kind of secret that users can enter. */
import { defineState, type SecretState } from "../../platform/state/define-state.ts";

const STATES = [
  defineState({ secret: "login", formerFile: "saved-sessions.json", contents: "logins for crawls" }),
  defineState({
    secret: "crawl",
    usedBy: "crawls",
    formerFile: "proxy-passwords.json",
    contents: "passwords for the seeds and proxies of crawls",
  }),
  defineState({
    secret: "notification",
    usedBy: "notifications",
    formerFile: "notification-secrets.json",
    contents: "webhook URLs and mail passwords",
  }),
  defineState({
    secret: "source",
    usedBy: "sources",
    formerFile: "source-secrets.json",
    contents: "queries of source URLs",
  }),
] as const;

export type SecretKind = (typeof STATES)[number]["secret"];

export const SECRET_STATES: readonly SecretState[] = STATES;

/** @returns `undefined` for a kind that only a newer release knows */
export function secretStateOf(kind: string): SecretState | undefined {
  return SECRET_STATES.find(({ secret }) => secret === kind);
}
