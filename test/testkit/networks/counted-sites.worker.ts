/** The program of `counted-sites.ts`: serves the same pages at every address, and prints each request. */
import { createServer } from "node:http";
import { createInterface } from "node:readline";

const paths = process.argv.slice(2);
const links = paths.map((path) => `<a href="${path}">${path}</a>`).join("");
let delayMs = 0;

createInterface({ input: process.stdin })
  .on("line", (line) => {
    delayMs = Number(line);
  })
  .on("close", () => process.exit());

createServer(({ url: path = "", headers, socket }, response) => {
  const site = socket.localAddress;
  process.stdout.write(`${JSON.stringify({ site, path, agent: headers["user-agent"] })}\n`);
  response.writeHead(paths.includes(path) ? 200 : 404, { "content-type": "text/html" });
  setTimeout(() => response.end(`<title>${site}${path}</title>${links}`), delayMs);
}).listen(80, "0.0.0.0", () => process.stdout.write("\n"));
