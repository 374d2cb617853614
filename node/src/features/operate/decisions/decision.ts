/** What a decision is, and how a feature declares one. Its form, its entry in the API and its command derive from that. */
import type { Detail } from "../../../web/ui/details.ts";
import type { Part } from "../../../web/ui/html.ts";
import type { Language } from "../../../web/ui/language.ts";
import type { Review } from "../../curate/change-previews/pages.ts";
import type { Problem } from "../status/problems.ts";

export interface Choice {
  /** Unique in its decision. Users type it, so it is never renamed. */
  readonly name: string;
  readonly label: string;
  /** The name of the operation that carries it out. */
  readonly operation: string;
  readonly input: Readonly<Record<string, unknown>>;
  /** The browser asks this first if the operation's preview removes or reveals something. Default: `change`. */
  readonly question?: Review["question"] | undefined;
  readonly isDestructive?: boolean;
}

export interface Decision {
  /** Never renamed. */
  readonly kind: string;
  /** The name of what it concerns, and the page of that. */
  readonly subject: string;
  readonly path: string;
  /** Node id of the member of a group that it concerns. */
  readonly member?: string;
  readonly happened: Part;
  /** What the choices do, or what applies until one is made. */
  readonly follows: Part;
  /** Exactly what would change, line by line. */
  readonly details?: readonly Detail[];
  /** The usual one first. */
  readonly choices: readonly Choice[];
  /** What the user agrees to, if the inputs do not determine it. The decision gets another id when it changes. */
  readonly version?: string;
  /** The label of a comment, which the operations get as `note`. */
  readonly note?: string;
  /** Only its own page has all that a user must see, so the list leads there instead of showing the choices. */
  readonly needsPage?: boolean;
  /** Whether a problem says the same. Pages leave that out; conditions, metrics and notifications keep it. */
  readonly replaces?: (problem: Problem) => boolean;
  /** The status page only counts decisions, so it still shows the problems that a decision about damage replaces. */
  readonly isAboutDamage?: boolean;
}

export interface ListedDecision extends Decision {
  readonly id: string;
}

export interface DecisionQuery {
  readonly language: Language;
  /** The name by which the user knows a collection. */
  readonly nameOf: (stored: string) => string;
  readonly signal: AbortSignal;
}

/** Reads what is known already, and calls no other server. */
export type DecisionSource<Needs> = (
  needs: Needs,
  query: DecisionQuery,
) => readonly Decision[] | Promise<readonly Decision[]>;
