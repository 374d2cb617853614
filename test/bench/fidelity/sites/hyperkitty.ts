/** HyperKitty, the archive of Mailman's lists. Scripts load the threads of the overview and the replies of a thread. */
import { djangoSite } from "./django.ts";
import { link, see, seeExactly, visible } from "./reader.ts";
import { POSTS, post, titles } from "./records.ts";

const HOST = "lists.hyperkitty.example";
const LIST = "keepers@coast.example";
const PINS = ["hyperkitty==1.3.12", "whoosh==2.7.4", "libsass==0.23.0", "setuptools==80.9.0"];
const SETTINGS = `import sys
INSTALLED_APPS += """hyperkitty django_mailman3 django.contrib.admin rest_framework django_gravatar compressor haystack
    django_q allauth allauth.account allauth.socialaccount""".split()
MIDDLEWARE += ["allauth.account.middleware.AccountMiddleware", "django.middleware.locale.LocaleMiddleware"]
PROCESSORS += ["django_mailman3.context_processors.common", "hyperkitty.context_processors.common"]
STATIC_ROOT = ROOT / "static"
STATICFILES_FINDERS = ["django.contrib.staticfiles.finders.AppDirectoriesFinder", "compressor.finders.CompressorFinder"]
COMPRESS_PRECOMPILERS = [("text/x-scss", f"{sys.executable} -m pysassc {{infile}} {{outfile}}")]
HAYSTACK_CONNECTIONS = {"default": {"ENGINE": "haystack.backends.simple_backend.SimpleEngine"}}
Q_CLUSTER = {"orm": "default", "retry": 60, "timeout": 30}
LOGIN_URL, LOGOUT_URL = "account_login", "account_logout"
# The Django that HyperKitty allows cannot copy a context since Python 3.14.
from django.template.context import BaseContext
def copied(context):
    duplicate = object.__new__(type(context))
    duplicate.__dict__.update(context.__dict__, dicts=context.dicts[:])
    return duplicate
BaseContext.__copy__ = copied
# There is no Mailman, and no Gravatar.
MAILMAN_REST_API_URL, MAILMAN_REST_API_USER, MAILMAN_REST_API_PASS = "none://mailman", "", ""
HYPERKITTY_BATCH_MODE, HYPERKITTY_ENABLE_GRAVATAR, FILTER_VHOST = True, False, False`;
const TODAY = new Date();
/** The overview shows only recent threads, so the site is made again each month. */
const firstOfMonth = (ago: number) => new Date(Date.UTC(TODAY.getUTCFullYear(), TODAY.getUTCMonth() - ago));
const FILES = {
  "posts.json": JSON.stringify(
    POSTS.slice(0, 6).map((one, index) => ({ ...one, date: firstOfMonth(index < 3 ? 2 : 0) })),
  ),
  "urls.py": `from django.urls import include, path
urlpatterns = [path("archives/", include("hyperkitty.urls")), path("", include("django_mailman3.urls")),
    path("accounts/", include("allauth.urls"))]
`,
  "fill.py": `import json
from email import message_from_string, policy
from hyperkitty.lib.analysis import compute_thread_order_and_depth
from hyperkitty.lib.incoming import add_to_list
from hyperkitty.models import Thread
from datetime import datetime
def send(sender, date, headers, body):
    text = f"From: {sender} <{sender}@coast.example>\\nDate: {date:%d %b %Y %T %z}\\n{headers}\\n\\n{body}"
    add_to_list("${LIST}", message_from_string(text, policy=policy.default))
for index, one in enumerate(json.load(open("posts.json"))):
    date, title, first = datetime.fromisoformat(one["date"]).replace(minute=index), one["title"], f"<{index}@keeper>"
    send("keeper", date, f"Subject: {title}\\nMessage-ID: {first}", one["body"])
    headers = f"Subject: Re: {title}\\nMessage-ID: <{index}@pilot>\\nIn-Reply-To: {first}"
    send("pilot", date.replace(second=30), headers, one["reply"])
for thread in Thread.objects.all():
    compute_thread_order_and_depth(thread)
`,
};

export const hyperkitty = djangoSite(
  {
    name: "hyperkitty",
    startUrl: `https://${HOST}/archives/list/${LIST}/`,
    hosts: [HOST],
    pageLimit: 50,
    mainText: post(6).title,
    actions: [
      {
        name: "read a thread with its reply",
        run: async (frame) => {
          await visible(frame.getByRole("link", { name: post(5).title })).click();
          await see(frame.locator(".email-body"), post(5).body);
          await see(frame.locator(".replies .email-body"), post(5).reply);
        },
      },
      {
        name: "list the threads of a month",
        run: async (frame) => {
          const month = firstOfMonth(2).toLocaleDateString("en", { month: "long", timeZone: "UTC" });
          await visible(frame.getByRole("link", { name: "Threads by month" })).click();
          await link(frame, month).click();
          await seeExactly(frame, ".thread-title", titles(3, 2, 1));
        },
      },
    ],
  },
  { pins: PINS, settings: SETTINGS, files: FILES },
);
