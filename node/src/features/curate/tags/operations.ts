/** The operations on the tags of a page or a file. */

import Type from "typebox";
import type { TagSubject } from "../../../archive/edits/tags.ts";
import { OperationError } from "../../../operations/errors.ts";
import { contributorOf, operationsWith } from "../../../operations/operation.ts";
import { CollectionName, Hash } from "../../../web/responses/schemas.ts";
import { TAG_LIMITS } from "./limits.ts";
import type { FeatureNeeds } from "./needs.ts";

const operation = operationsWith<FeatureNeeds>();

const PATH = "/api/v1/collections/:collection/tags";
export const TaggedSchema = Type.Object({
  collection: CollectionName,
  url: Type.Optional(Type.String({ minLength: 1, maxLength: 8192, description: "URL of a page, in place of `file`" })),
  file: Type.Optional(Hash),
});
const Tags = Type.Object({
  tags: Type.Array(Type.String({ maxLength: TAG_LIMITS.characters }), {
    maxItems: TAG_LIMITS.tags,
    description: "A tag such as `author: Jane Smith` is a field with a value",
  }),
});

interface Named {
  readonly url?: string | undefined;
  readonly file?: string | undefined;
}

export function subjectOf({ url, file }: Named): TagSubject | undefined {
  if (file !== undefined) return { file };
  return url === undefined ? undefined : { url };
}

function requiredSubject(input: Named): TagSubject {
  const subject = subjectOf(input);
  if (subject === undefined)
    throw new OperationError("BAD_PARAMETERS", { field: "/url", problem: "give it, or `file`" });
  return subject;
}

/** With single spaces, and without empty tags and duplicates. */
export function distinctTags(typed: readonly string[]): readonly string[] {
  return [...new Set(typed.flatMap((tag) => tag.trim().replace(/\s+/g, " ") || []))];
}

const version = {
  key: "collection",
  read: ({ tags }: FeatureNeeds, input: Named & { readonly collection: string }) =>
    tags.of(input.collection, requiredSubject(input)),
} as const;

export const TAG_OPERATIONS = {
  "tag-show": operation.readOnly({
    summary: "The tags of a page or a file",
    input: TaggedSchema,
    output: Tags,
    ...contributorOf("collection"),
    version,
    run: async (needs, input) => ({ tags: version.read(needs, input) }),
    http: `GET ${PATH}`,
  }),
  "tag-save": operation({
    summary: "Replace the tags of a page or a file",
    input: Type.Object({ ...TaggedSchema.properties, ...Tags.properties }),
    output: Tags,
    ...contributorOf("collection"),
    version,
    run: async (needs, input, { author }) => {
      await needs.tags.set(input.collection, requiredSubject(input), distinctTags(input.tags), author);
      return { tags: version.read(needs, input) };
    },
    audit: ({ collection, file, url }, { tags }) => ({
      action: "tag",
      collection,
      subject: `${file ?? url}: ${tags.join(", ")}`.slice(0, 1_000),
    }),
    http: `PUT ${PATH}`,
  }),
};
