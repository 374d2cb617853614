/** Described fields for JSON schemas, and the type of the values that a schema describes. */
import Type, { type Static, type TSchema } from "typebox";

/** A schema's type, widened to the read-only arrays and explicit `undefined` that services use. */
export type Accepted<T> = T extends readonly (infer Item)[]
  ? readonly Accepted<Item>[]
  : T extends object
    ? { readonly [K in keyof T]: Accepted<T[K]> | (undefined extends T[K] ? undefined : never) }
    : T;

/** Derives a type from its schema, so that its members and their descriptions are written once. */
export type ValueOf<Schema extends TSchema> = Accepted<Static<Schema>>;

export const count = (description: string) => Type.Integer({ minimum: 0, description });
export const text = (description: string) => Type.String({ description });
export const optionalText = (description: string) => Type.Optional(text(description));
export const flag = (description: string) => Type.Boolean({ description });
export const list = <Item extends TSchema>(items: Item, description: string) => Type.Array(items, { description });

/** One of several states, described by their meanings. */
export function stateOf<State extends string>(meanings: Readonly<Record<State, string>>) {
  const description = Object.entries<string>(meanings).map(([state, meaning]) => `\`${state}\`: ${meaning}`);
  return Type.Enum(Object.keys(meanings) as State[], { type: "string", description: description.join(". ") });
}
