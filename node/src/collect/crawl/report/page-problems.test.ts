import { expect, test } from "vitest";
import { readHtml } from "../links/links.ts";
import { type PageResponse, pageProblem } from "./page-problems.ts";

const problemOf = (html: string, { url = "https://example.org/ferns", ...more }: Partial<PageResponse> = {}) =>
  pageProblem({ url, status: 200, headers: [], size: html.length, content: readHtml(html, url).content, ...more });

const ARTICLE = `<h1>Ferns</h1>${"<p>The maidenhair spleenwort grows on walls.</p>".repeat(60)}`;
const NOTE = "<p>The maidenhair spleenwort grows on old walls in the shade.</p>";
const LOGIN = "<form><input name=u><input type=password><button>Log in</button></form>";
const CAPTCHA = '<script src="https://www.google.com/recaptcha/api.js"></script>';

test.each([
  [
    "a form",
    "<title>Members</title><form>Name <input name=u> Password <input type=password name=p><button>Log in</button></form>",
    "login",
  ],
  [
    "single sign-on",
    "<title>Anmeldung</title><form>Anmelden mit E-Mail <input type=email><button>Weiter</button></form>",
    "login",
  ],
  [
    "a question about cookies",
    "<title>Before you continue</title><p>We and our 800 partners use cookies.</p><button>Accept all</button>",
    "consent",
  ],
  [
    "a small question",
    "<title>News</title><p>This site uses cookies.</p><form><input type=submit value=Ok> Accept</form>",
    "consent",
  ],
  ["a form in a sidebar", `<aside>${LOGIN}</aside><h1>Ferns</h1><footer>${NOTE}</footer>`, "login"],
  [
    "a form with help",
    `${"<p>Your session has ended, so enter your password again.</p>".repeat(9)}${NOTE}${LOGIN}`,
    "login",
  ],
  ["a named form with a welcome", `<title>Sign in</title>${NOTE.repeat(6)}${LOGIN}`, "login"],
  ["a Greek question", "<p>Χρησιμοποιούμε μπισκότα.</p><button>ΑΠΟΔΟΧΗ</button>", "consent"],
  ["a Finnish question", "<p>Käytämme evästeitä.</p><button>Hyväksy</button>", "consent"],
  ["a check", "<title>Just a moment...</title><p>Checking your browser before accessing example.org.</p>", "bot-check"],
  [
    "a captcha",
    `<title>example.org</title><p>Please verify you are human</p><div class=g-recaptcha></div>${CAPTCHA}`,
    "bot-check",
  ],
  ["an application", '<title>Shop</title><div id="root"></div><script src="/main.js"></script>', "needs-scripts"],
  [
    "an application that says so",
    "<noscript>You need to enable JavaScript to run this app.</noscript><div id=x>Loading…</div><script src=a.js></script>",
    "needs-scripts",
  ],
  ["nothing", "<title>x</title>", "empty"],
])("detects %s instead of a page", (_name, html, expected) => {
  expect(problemOf(html)).toBe(expected);
});

test.each([
  ["an article", ARTICLE],
  ["an article with a banner", `${ARTICLE}<p>We and our partners use cookies.</p><button>Accept all</button>`],
  ["an article with a login form", `${ARTICLE}<form><input type=password><button>Log in</button></form>`],
  [
    "a contact form",
    `<p>Write to us about ferns.</p><form><textarea></textarea><button>Send</button></form>${CAPTCHA}`,
  ],
  ["a note beside a login form", `<aside>${LOGIN}</aside>${NOTE}`],
  ["a short article above a login form", `${NOTE.repeat(6)}${LOGIN}`],
  [
    "a short article with a banner",
    `${NOTE.repeat(6)}<p>We and our partners use cookies. See our cookie and privacy policy.</p><button>Accept all</button>`,
  ],
  ["a contact form that names its captcha", "<form><input name=from><textarea></textarea>Captcha <input></form>"],
  ["a picture", '<img src="fern.jpg"><script src="/statistics.js"></script>'],
  ["a short page", "<title>Ferns</title><p>Ferns grow on walls.</p><script>count()</script>"],
  ["an article about robots", `<title>Are you a robot?</title>${ARTICLE}`],
])("%s is a page", (_name, html) => {
  expect(problemOf(html)).toBeUndefined();
});

test.each([
  [401, "login"],
  [403, "forbidden"],
  [404, "not-found"],
  [429, "rate-limited"],
  [500, "error"],
])("status %i", (status, expected) => {
  expect(problemOf("<p>Sorry</p>", { status })).toBe(expected);
});

test("bot protection services are recognised by their headers", () => {
  expect(problemOf("<p>Sorry</p>", { status: 403, headers: [["CF-Mitigated", "challenge"]] })).toBe("bot-check");
});
