/** The commands about sources. */
import Type, { type Static } from "typebox";
import type { SourceService } from "../../collect/sources/source-service.ts";
import { SourceConfigSchema } from "../../contract/settings/sources.ts";
import type { SourceView } from "../../contract/source-view.ts";
import { ControlError } from "../../operations/errors.ts";

export interface SourceContext {
  /** @throws {Error} for a stopped node */
  readonly sources: () => Pick<SourceService, "views" | "accept" | "checkNow" | "remove">;
}

const Named = Type.Object({ name: Type.String({ maxLength: 1_000 }) });

export const SOURCE_SCHEMAS = {
  "source-add": SourceConfigSchema,
  "source-list": Type.Object({}),
  "source-show": Named,
  "source-check": Named,
  "source-remove": Named,
} as const;

export interface SourceResults {
  readonly "source-add": null;
  readonly "source-list": readonly SourceView[];
  readonly "source-show": SourceView;
  readonly "source-check": null;
  readonly "source-remove": null;
}

type Run<C extends keyof SourceResults> = (
  context: SourceContext,
  params: Static<(typeof SOURCE_SCHEMAS)[C]>,
) => Promise<SourceResults[C]>;

export const SOURCE_COMMANDS: { readonly [C in keyof SourceResults]: Run<C> } = {
  "source-add": async ({ sources }, source) => {
    await sources().accept(source, "");
    return null;
  },
  "source-list": async ({ sources }) => sources().views(),
  "source-show": async (context, { name }) => known(context, name),
  "source-check": async (context, { name }) => {
    context.sources().checkNow(known(context, name).name);
    return null;
  },
  "source-remove": async (context, { name }) => {
    await context.sources().remove(known(context, name).name, "");
    return null;
  },
};

function known({ sources }: SourceContext, name: string): SourceView {
  const found = sources()
    .views()
    .find((source) => source.name === name);
  if (found === undefined) throw new ControlError("SOURCE_UNKNOWN", { name });
  return found;
}
