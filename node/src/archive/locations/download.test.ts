import { expect, test } from "vitest";
import { startWebsite } from "../../../../test/testkit/servers/website.ts";
import { Downloads } from "./download.ts";

test.each([
  [
    '<?xml version="1.0"?>\n<Error><Code>InvalidObjectState</Code><Message>Not for this class</Message><RequestId>1</RequestId></Error>',
    "InvalidObjectState: Not for this class",
  ],
  [
    "<Error><Code>AuthenticationFailed</Code><Message>Wrong signature.\nRequestId:1</Message><Detail>secret</Detail></Error>",
    "AuthenticationFailed: Wrong signature.",
  ],
  ["<h1>No access to /a.warc?signature=secret</h1>", "No access to /a.warc"],
])("a refusal quotes the server, without what belongs to the request (%#)", async (page, said) => {
  await using server = await startWebsite(() => (_request, response) => void response.writeHead(403).end(page));
  await using downloads = new Downloads([server.url]);
  const opening = downloads.open(`${server.url}/a.warc`, { from: 0 }, AbortSignal.timeout(60_000));
  await expect(opening).rejects.toThrow(`responded with status 403 ("${said}")`);
});

test("a request for a login over HTTP says why the credentials were not sent", async () => {
  await using server = await startWebsite(() => (_request, response) => void response.writeHead(401).end());
  await using downloads = new Downloads([server.url], { authorization: async () => "Token secret" });
  const opening = downloads.open(`${server.url}/a.warc`, { from: 0 }, AbortSignal.timeout(60_000));
  await expect(opening).rejects.toThrow("the credentials are sent only over HTTPS");
});
