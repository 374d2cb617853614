/** A forum of django-machina, with a topic of several pages and the profiles of its members. */
import { djangoSite } from "./django.ts";
import { CHAPTERS, INTRODUCTION, OPTICS, TITLE, TOWERS } from "./handbook.ts";
import { link, see, seeExactly } from "./reader.ts";
import { POSTS } from "./records.ts";

const HOST = "forum.machina.example";
const PINS = ["django-machina==1.3.1", "django==6.1.4", "whoosh==2.7.4", "setuptools==80.9.0"];
const SETTINGS = `from machina import MACHINA_MAIN_STATIC_DIR, MACHINA_MAIN_TEMPLATE_DIR
INSTALLED_APPS += ["mptt", "haystack", "widget_tweaks", "machina"] + ["machina.apps.forum" + name for name in ["",
    *"_conversation _conversation.forum_attachments _conversation.forum_polls _feeds".split(),
    *"_moderation _search _tracking _member _permission".split()]]
MIDDLEWARE += ["machina.apps.forum_permission.middleware.ForumPermissionMiddleware"]
PROCESSORS += ["machina.core.context_processors.metadata"]
TEMPLATES[0]["DIRS"] += [MACHINA_MAIN_TEMPLATE_DIR]
STATICFILES_DIRS += [MACHINA_MAIN_STATIC_DIR]
CACHES = {name: {"BACKEND": "django.core.cache.backends.locmem.LocMemCache"} for name in ["default", "machina_attachments"]}
HAYSTACK_CONNECTIONS = {"default": {"ENGINE": "haystack.backends.simple_backend.SimpleEngine"}}
MACHINA_FORUM_NAME = "${TITLE}"
MACHINA_TOPIC_POSTS_NUMBER_PER_PAGE = 5`;
const FILES = {
  "topics.json": JSON.stringify(
    CHAPTERS.map((one) => [one.title, one === TOWERS ? POSTS.map(({ body }) => body) : [one.lead, one.details]]),
  ),
  "urls.py": `from django.urls import include, path
urlpatterns = [path("", include("machina.urls"))]
`,
  "fill.py": `import json
from django.contrib.auth.models import User
from machina.apps.forum.models import Forum
from machina.apps.forum_conversation.models import Post, Topic
from machina.apps.forum_permission.models import ForumPermission, UserForumPermission
members = [User.objects.create(username=name) for name in ["keeper", "pilot"]]
forum = Forum.objects.create(name="Coastal lights", description="${INTRODUCTION}", type=Forum.FORUM_POST)
for permission in ForumPermission.objects.filter(codename__in=["can_see_forum", "can_read_forum"]):
    UserForumPermission.objects.create(permission=permission, anonymous_user=True, has_perm=True)
for subject, texts in json.load(open("topics.json")):
    topic = Topic.objects.create(forum=forum, poster=members[0], subject=subject, type=0, status=0)
    for index, text in enumerate(texts):
        Post.objects.create(topic=topic, poster=members[index % 2], subject=subject, content=text)
`,
};

export const machina = djangoSite(
  {
    name: "machina",
    startUrl: `https://${HOST}/`,
    hosts: [HOST],
    pageLimit: 50,
    mainText: INTRODUCTION,
    actions: [
      {
        name: "read the last page of a topic",
        run: async (frame) => {
          await link(frame, "Coastal lights").click();
          await link(frame, TOWERS.title).click();
          await see(frame, POSTS[0]!.body);
          await link(frame.locator(".pagination"), "3").click();
          await seeExactly(
            frame,
            ".post-content",
            POSTS.slice(10).map(({ body }) => body),
          );
        },
      },
      {
        name: "list the posts of a member",
        run: async (frame) => {
          await link(frame, "pilot").click();
          await link(frame, "View all").click();
          await see(frame, OPTICS.details);
          await see(frame.locator("h1"), /pilot/);
        },
      },
    ],
  },
  { pins: PINS, settings: SETTINGS, files: FILES },
);
