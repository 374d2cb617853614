/** Tokens that expire soon. Every valid one counts as in use, because a read replica cannot record a use. */
import type { Logins } from "../../../web/login/logins.ts";
import { catalog } from "../../../web/ui/catalog.ts";
import { FORMATS } from "../../../web/ui/formats.ts";
import { stepAt } from "../status/archive-state.ts";
import type { ProblemSource } from "../status/problems.ts";
import { expiresSoon } from "./expiry.ts";

const NAMED = 5;

/** One for each day, so that the tokens of a whole course are one problem. */
export const tokenProblems: ProblemSource<{ readonly logins: Logins }> = ({ logins: { tokens } }, { language }) => {
  const ending = tokens.all().filter((token) => expiresSoon(token, Date.now()) && tokens.valid(token.id) !== undefined);
  return [...Map.groupBy(ending, ({ expiresAt }) => expiresAt.slice(0, 10))].map(([day, all]) => {
    const t = catalog("tokens")[language];
    const names = all.slice(0, NAMED).map(({ name }) => name);
    return {
      name: `${t.title}: ${names.join(", ")}${all.length > NAMED ? ", …" : ""}`,
      state: t.expiresSoon,
      level: "token-expiring",
      reason: t.expiring(all.length, FORMATS[language].day(`${day}T00:00:00Z`)),
      nextStep: stepAt("/tokens", t.replace),
      notice: {
        event: "problem",
        key: `problem token-expiring ${day}`,
        text: `Problem token-expiring: a personal token expires on ${day}`,
      },
    };
  });
};
