/**
 * Validates a JSON body without modifying it. Fastify's own validation coerces values first, which URL parameters need.
 */
import type { FastifySchemaCompiler } from "fastify";
import type { TSchema } from "typebox";
import Value from "typebox/value";
import { schemaErrors } from "../../contract/schemas/schema-errors.ts";

/** For routes with a body and no other parameters. */
export const strictBody: FastifySchemaCompiler<TSchema> = ({ schema }) => {
  return (body: unknown) => {
    if (Value.Check(schema, body)) return { value: body };
    const [first] = schemaErrors(schema, body);
    const where = first?.instancePath ?? "";
    return { error: new Error(`body${where} ${first?.message ?? "does not match the schema"}`) };
  };
};
