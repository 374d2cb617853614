/** The commands of the control socket for coverage checks. */
import Type, { type Static } from "typebox";
import { CHECK_SCOPES, SITE_FILTERS } from "../../contract/coverage.ts";
import type { CheckStatus, CoverageService, SitePage } from "../../federation/coverage/coverage-service.ts";
import { ControlError } from "../../operations/errors.ts";

export interface CoverageContext {
  /** Absent when no node runs. */
  readonly coverage?: CoverageService;
}

const OfCheck = Type.Object({
  id: Type.String({ maxLength: 64 }),
  since: Type.Optional(Type.String({ pattern: "^[0-9]{14}$" })),
});

export const COVERAGE_SCHEMAS = {
  "coverage-start": Type.Object({
    list: Type.String(),
    scope: Type.Enum([...CHECK_SCOPES]),
    archives: Type.Optional(Type.Array(Type.String())),
  }),
  "coverage-status": OfCheck,
  "coverage-sites": Type.Object({
    ...OfCheck.properties,
    show: Type.Enum([...SITE_FILTERS]),
    offset: Type.Integer({ minimum: 0 }),
  }),
  "coverage-remove": OfCheck,
} as const;

export interface CoverageResults {
  /** Its id. */
  readonly "coverage-start": string;
  readonly "coverage-status": CheckStatus;
  readonly "coverage-sites": SitePage;
  readonly "coverage-remove": null;
}

type Commands = {
  readonly [C in keyof CoverageResults]: (
    context: CoverageContext,
    params: Static<(typeof COVERAGE_SCHEMAS)[C]>,
    signal: AbortSignal,
  ) => Promise<CoverageResults[C]>;
};

const SITES_PER_CALL = 2_000;
/** Whoever can use the socket can read the access token. */
const CALLER = { kind: "token" } as const;

export const COVERAGE_COMMANDS: Commands = {
  "coverage-start": (context, { list, ...recipients }, signal) =>
    running(context).start(Buffer.from(list), recipients, CALLER, signal),
  "coverage-status": async (context, { id, since }) => running(context).results(id, CALLER).status(since),
  "coverage-sites": async (context, { id, offset, ...query }) =>
    running(context).results(id, CALLER).page(query, offset, SITES_PER_CALL),
  "coverage-remove": async (context, { id }) => {
    running(context).remove(id, CALLER);
    return null;
  },
};

function running({ coverage }: CoverageContext): CoverageService {
  if (coverage !== undefined) return coverage;
  throw new ControlError("REFUSED", { message: "only a running node checks sites, and none runs on this folder" });
}
