/** A logged-in user of the web pages, without a browser, which takes seconds to start. */
import type { TestNode } from "../nodes/test-node.ts";

export interface PageResponse {
  readonly status: number;
  readonly text: string;
}

export interface LoggedIn {
  /** `name=value` of the session. */
  readonly cookie: string;
  get(path: string): Promise<PageResponse>;
  /** Sends the fields as a form of that page would. */
  submit(page: string, path: string, fields: Readonly<Record<string, string | Blob>>): Promise<PageResponse>;
  /** Like `submit`. @returns the status */
  send(page: string, path: string, fields: Readonly<Record<string, string | Blob>>): Promise<number>;
}

const TYPED = { "sec-fetch-site": "none", accept: "text/html" };

/** A node whose keys are managed for it prints no login link, so its access token is entered. */
export async function logIn({ loginLink, webUrl = "", token }: TestNode): Promise<LoggedIn> {
  const form = { method: "POST", headers: { "sec-fetch-site": "same-origin" }, body: new URLSearchParams({ token }) };
  const request = loginLink === undefined ? form : { headers: TYPED };
  const login = await fetch(loginLink ?? `${webUrl}/login`, { ...request, redirect: "manual" });
  const cookie = login.headers.get("set-cookie")?.split(";")[0] ?? "";
  const get = async (path: string): Promise<PageResponse> => {
    const answer = await fetch(`${webUrl}${path}`, { headers: { ...TYPED, cookie } });
    return { status: answer.status, text: await answer.text() };
  };
  const submit: LoggedIn["submit"] = async (page, path, fields) => {
    const form = /name="form" value="([^"]+)"/.exec((await get(page)).text)?.[1] ?? "";
    const headers = { cookie, origin: webUrl, "sec-fetch-site": "same-origin" };
    const body = bodyOf({ form, ...fields });
    const answer = await fetch(`${webUrl}${path}`, { method: "POST", redirect: "manual", headers, body });
    return { status: answer.status, text: await answer.text() };
  };
  return { cookie, get, submit, send: async (...form) => (await submit(...form)).status };
}

/** Multipart if a field is a file. */
function bodyOf(fields: Readonly<Record<string, string | Blob>>): FormData | URLSearchParams {
  const entries = Object.entries(fields);
  if (entries.every((entry): entry is [string, string] => typeof entry[1] === "string"))
    return new URLSearchParams(entries);
  const body = new FormData();
  for (const [name, value] of entries) body.set(name, value);
  return body;
}
