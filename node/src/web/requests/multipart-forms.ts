/** Parses forms with file fields. The body is read into memory, so their routes check the role first. */
import type { FastifyInstance, FastifyRequest } from "fastify";
import { HttpProblem } from "../responses/problem.ts";
import { checkFormFields } from "./body-parts.ts";

/** Applies to the routes of this scope. A file field becomes a `Blob`, which is empty if no file was chosen. */
export function addMultipartForms(app: FastifyInstance): void {
  app.addContentTypeParser("multipart/form-data", { parseAs: "buffer" }, parseMultipart);
}

async function parseMultipart(request: FastifyRequest, body: Buffer): Promise<object> {
  const headers = { "content-type": request.headers["content-type"] ?? "" };
  checkFormFields(body, `--${/boundary="?([^";]*)/i.exec(headers["content-type"])?.[1] ?? ""}`);
  try {
    return Object.fromEntries(await new Response(body, { headers }).formData());
  } catch (error) {
    throw new HttpProblem("bad-request", "the multipart form is malformed", { cause: error });
  }
}
